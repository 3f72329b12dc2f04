// SPDX-License-Identifier: Apache-2.0
package io.cairn.archives3;

import io.cairn.spi.environment.ThreadSafe;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.S3Exception;

/**
 * The prefix of an archive's keys: empty, or ending with a slash.
 *
 * <p>Servers disagree about the segments {@code .} and {@code ..}, and about backslashes. Amazon
 * keeps them, some servers refuse them, and SeaweedFS resolves them in an upload but not in a
 * listing. They are therefore resolved as in a file path, unless the bucket already has an archive
 * under the literal prefix.
 */
@ThreadSafe
final class RootPrefix {
  private static final int BAD_REQUEST = 400;

  private final S3Client client;
  private final String bucket;
  private final String literal;
  private final String resolved;

  // Any thread may set this field. Threads that race get the same value from the server.
  private volatile @Nullable String chosen;

  RootPrefix(S3Client client, String bucket, String path) {
    this.client = client;
    this.bucket = bucket;
    Deque<String> kept = new ArrayDeque<>();
    for (String segment : segments(path.replace('\\', '/'))) {
      if (segment.equals("../")) {
        kept.pollLast();
      } else if (!segment.equals("./")) {
        kept.addLast(segment);
      }
    }
    literal = String.join("", segments(path));
    resolved = String.join("", kept);
  }

  /** Returns the prefix. The first call may send a request, and throws if that fails. */
  String get() {
    String prefix = chosen;
    if (prefix == null) {
      prefix = literal.equals(resolved) || isLiteralInUse() ? literal : resolved;
      chosen = prefix;
    }
    return prefix;
  }

  private static List<String> segments(String path) {
    return Stream.of(path.split("/", -1))
        .filter(each -> !each.isEmpty())
        .map(each -> each + "/")
        .toList();
  }

  private boolean isLiteralInUse() {
    try {
      return client
          .listObjectsV2Paginator(request -> request.bucket(bucket).prefix(literal))
          .contents()
          .stream()
          .findFirst()
          .filter(object -> object.key().startsWith(literal))
          .isPresent();
    } catch (S3Exception e) {
      // An expired token has the same status as a refused prefix, but fails every listing.
      if (e.statusCode() != BAD_REQUEST) {
        throw e;
      }
      var _ = client.listObjectsV2(request -> request.bucket(bucket).prefix(resolved).maxKeys(1));
      return false;
    }
  }

  @Override
  public String toString() {
    return Objects.requireNonNullElse(chosen, literal);
  }
}
