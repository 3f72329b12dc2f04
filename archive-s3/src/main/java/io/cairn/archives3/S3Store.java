// SPDX-License-Identifier: Apache-2.0
package io.cairn.archives3;

import io.cairn.spi.archive.ObjectStore;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.plugin.PluginContext;
import io.cairn.spi.store.Bytes;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.SocketTimeoutException;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.cert.CertificateException;
import java.util.Base64;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.AbortableInputStream;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.InvalidObjectStateException;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;
import software.amazon.awssdk.utils.StringUtils;

/**
 * An object store under a prefix of an S3 bucket. It uses only four request types, which every S3
 * server supports.
 */
@ThreadSafe
final class S3Store implements ObjectStore {
  /** The storage classes whose objects are listed but cannot be read. */
  private static final Set<String> COLD = Set.of("GLACIER", "DEEP_ARCHIVE");

  private final S3Client client;
  private final String bucket;
  private final RootPrefix root;
  private final @Nullable String encryption;
  private final @Nullable String kmsKey;
  private final Optional<EventLog> log;

  // The first listing that meets a cold object sets this flag, on any thread.
  private final AtomicBoolean hasWarned = new AtomicBoolean();

  /** Creates a store that owns {@code client}. */
  S3Store(S3Client client, String bucket, String path, PluginContext context) {
    this.client = client;
    this.bucket = bucket;
    root = new RootPrefix(client, bucket, path);
    encryption = StringUtils.trimToNull(context.settings().text(S3ArchivePlugin.SSE));
    kmsKey = StringUtils.trimToNull(context.settings().text(S3ArchivePlugin.KMS_KEY));
    log = context.find(EventLog.class);
  }

  @Override
  public void put(String name, Bytes content) throws IOException {
    // Use fromContentProvider, because the SDK's factory methods for byte arrays would copy the
    // content.
    RequestBody body =
        RequestBody.fromContentProvider(
            () -> new ByteArrayInputStream(content.array(), content.offset(), content.length()),
            content.length(),
            "application/octet-stream");
    // A socket has no write timeout, and an interrupt ends a blocked write only on a virtual
    // thread.
    // Closing the executor waits for the upload, and passes an interrupt on to it.
    Future<?> upload;
    try (ExecutorService thread = Executors.newVirtualThreadPerTaskExecutor()) {
      upload =
          thread.submit(() ->
              client.putObject(
                  request ->
                      request
                          .bucket(bucket)
                          .key(root.get() + name)
                          .contentMD5(md5(content))
                          .serverSideEncryption(encryption)
                          .ssekmsKeyId(kmsKey),
                  body));
    }
    if (upload.state() != Future.State.SUCCESS) {
      throw failure("write", name, upload.exceptionNow());
    }
  }

  @Override
  public Optional<Bytes> get(String name) throws IOException {
    try {
      // If S3Store::read throws an IOException, the SDK retries the request.
      return Optional.of(
          client.getObject(
              request -> request.bucket(bucket).key(root.get() + name), S3Store::read));
    } catch (NoSuchKeyException e) {
      return Optional.empty();
    } catch (SdkException | UncheckedIOException e) {
      throw failure("read", name, e);
    }
  }

  @Override
  public void list(String prefix, String after, Predicate<String> visitor) throws IOException {
    try {
      String start = root.get();
      ListObjectsV2Request.Builder request =
          ListObjectsV2Request.builder().bucket(bucket).prefix(start + prefix);
      // SeaweedFS ignores the prefix if the listing starts outside it.
      if (after.compareTo(prefix) > 0) {
        if (!after.startsWith(prefix)) {
          return;
        }
        request.startAfter(start + after);
      }
      for (S3Object object : client.listObjectsV2Paginator(request.build()).contents()) {
        warnIfCold(object);
        // Skip directory markers: web consoles create empty objects whose names end with a slash.
        if (!object.key().endsWith("/") && !visitor.test(object.key().substring(start.length()))) {
          return;
        }
      }
    } catch (SdkException | UncheckedIOException e) {
      throw failure("list", prefix, e);
    }
  }

  @Override
  public void delete(String name) throws IOException {
    try {
      var _ = client.deleteObject(request -> request.bucket(bucket).key(root.get() + name));
    } catch (NoSuchKeyException e) {
      // Amazon S3 reports success for a missing object, but some compatible servers report an
      // error.
    } catch (SdkException | UncheckedIOException e) {
      throw failure("delete", name, e);
    }
  }

  @Override
  public void close() {
    client.close();
  }

  private void warnIfCold(S3Object object) {
    if (COLD.contains(String.valueOf(object.storageClassAsString()))
        && !hasWarned.getAndSet(true)) {
      log.ifPresent(events ->
          events.warn(
              "objects of the archive are in a storage class that cannot be read directly; exclude"
                  + " the archive from the bucket's lifecycle transitions, and retrieve them before"
                  + " a restore",
              EventLog.field("object", "s3://" + bucket + "/" + object.key()),
              EventLog.field("storage-class", object.storageClassAsString())));
    }
  }

  private static Bytes read(GetObjectResponse response, AbortableInputStream body)
      throws IOException {
    Long length = response.contentLength();
    if (length == null || length > OBJECT_BYTES_MAX) {
      body.abort();
      throw SdkClientException.create("the size of the object is unknown or too large: " + length);
    }
    byte[] content = new byte[length.intValue()];
    if (body.readNBytes(content, 0, content.length) < content.length) {
      throw new IOException("the connection was closed before the end of the object");
    }
    return Bytes.of(content);
  }

  /**
   * Returns the MD5 checksum, which the server verifies before it stores the object. S3 Object Lock
   * requires this checksum.
   */
  private static String md5(Bytes content) {
    try {
      MessageDigest md5 = MessageDigest.getInstance("MD5");
      md5.update(content.array(), content.offset(), content.length());
      return Base64.getEncoder().encodeToString(md5.digest());
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this Java runtime does not provide MD5", e);
    }
  }

  private IOException failure(String action, String name, Throwable cause) {
    String reason =
        cause instanceof S3Exception refusal && refusal.awsErrorDetails() != null
            ? "the server responded with status %d, %s: %s"
                .formatted(
                    refusal.statusCode(),
                    refusal.awsErrorDetails().errorCode(),
                    refusal.awsErrorDetails().errorMessage())
            : cause.getMessage();
    if (hasCause(cause, CertificateException.class)) {
      reason += "; check the server's certificate and --" + S3ArchivePlugin.CA_FILE;
    } else if (cause instanceof InvalidObjectStateException) {
      reason += "; retrieve the archive's objects from cold storage first";
    } else if (action.equals("list") && hasCause(cause, SocketTimeoutException.class)) {
      reason +=
          "; if the bucket has versioning, check that a lifecycle rule removes delete markers";
    }
    return new IOException(
        "cannot %s 's3://%s/%s%s': %s".formatted(action, bucket, root, name, reason), cause);
  }

  private static boolean hasCause(Throwable failure, Class<? extends Throwable> type) {
    return Stream.<Throwable>iterate(failure, Objects::nonNull, Throwable::getCause)
        .anyMatch(type::isInstance);
  }
}
