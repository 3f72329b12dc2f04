// SPDX-License-Identifier: Apache-2.0
package io.cairn.networkgrpc;

import static io.cairn.spi.environment.EventLog.field;
import static java.nio.charset.StandardCharsets.US_ASCII;

import io.cairn.http2.HeaderField;
import io.cairn.internal.LazyLane;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.environment.TimeSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The secret by which members recognize each other (decision 077).
 *
 * <p>A member makes a key when it first dials a peer, and presents it on each stream that it opens.
 * It takes over any older key that a proven member presents, so all members end with the same.
 */
@OnLane("peer-network")
final class ClusterKey {
  /** The request header that has the caller's key. */
  static final String KEY = "cairn-key";

  /**
   * The response header that has the hashes of the responder's keys. It is sent even without a key,
   * because R9 admits callers without a key for a peer that omits it.
   */
  static final String HASHES = "cairn-key-hashes";

  /** The header of a member that has no key yet. */
  static final HeaderField NO_HASHES = new HeaderField(HASHES, "none");

  /** The time of creation comes first, so that the older of two keys is the smaller. */
  private static final Pattern FORM = Pattern.compile("[0-9a-f]{64}");

  private static final int RANDOM_BYTES = 24;
  private static final int HASHES_MAX = 8;

  private final @Nullable Path file;
  private final LazyLane lane;
  private final TimeSource time;
  private final EventLog log;

  /** Those of former keys are kept, because a stream with such a key may be on its way. */
  private final List<String> hashes = new ArrayList<>();

  private @Nullable String key;

  // The loop replaces this, and the thread that stops the network waits for it.
  private volatile CompletableFuture<Void> saved = CompletableFuture.allOf();

  /** Without a {@code file}, the key lasts as long as the process. */
  ClusterKey(@Nullable Path file, Scheduler scheduler, TimeSource time, EventLog log) {
    this.file = file;
    this.lane = new LazyLane(scheduler, "peer-key");
    this.time = time;
    this.log = log;
  }

  /** Reads the file, before the loop has this object. A lost key is learned again from a peer. */
  @OnLane("any")
  void load() {
    if (file == null) {
      return;
    }
    try {
      String stored = Files.readString(file, US_ASCII);
      if (FORM.matcher(stored).matches()) {
        use(stored);
      }
    } catch (NoSuchFileException _) {
      // This member has not dialled a peer yet.
    } catch (IOException e) {
      log.warn("cannot read the cluster's key", field("error", e.toString()));
    }
  }

  /** The header that presents the key. It may go only to the URL of a member. */
  HeaderField presented() {
    String own = key;
    if (own == null) {
      byte[] random = new byte[RANDOM_BYTES];
      new SecureRandom().nextBytes(random);
      own = HexFormat.of().toHexDigits(time.wallMillis()) + HexFormat.of().formatHex(random);
      adoptIfOlder(own);
    }
    return new HeaderField(KEY, own);
  }

  /** The header by which a caller recognizes this member's keys. It is no secret. */
  HeaderField hashes() {
    return hashes.isEmpty() ? NO_HASHES : new HeaderField(HASHES, String.join(",", hashes));
  }

  /** Whether {@code presented} is or was this member's key. */
  boolean isOwn(String presented) {
    return hashes.contains(hashOf(presented));
  }

  /** Takes over the key of a proven member, if it is older than this member's. */
  void adoptIfOlder(String other) {
    if (!FORM.matcher(other).matches() || (key != null && key.compareTo(other) <= 0)) {
      return;
    }
    use(other);
    Path target = file;
    if (target != null) {
      saved = CompletableFuture.runAsync(() -> save(target, other), lane::execute);
    }
  }

  /** Waits for the last write, because a rejoin may move the directory's files next. */
  @OnLane("any")
  void awaitSaved() {
    saved.join();
  }

  static String hashOf(String key) {
    try {
      return HexFormat.of()
          .formatHex(MessageDigest.getInstance("SHA-256").digest(key.getBytes(US_ASCII)));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("the Java runtime lacks SHA-256", e);
    }
  }

  private void use(String next) {
    key = next;
    hashes.add(hashOf(next));
    if (hashes.size() > HASHES_MAX) {
      hashes.removeFirst();
    }
  }

  private void save(Path target, String text) {
    Path next = target.resolveSibling(target.getFileName() + ".tmp");
    try {
      Files.deleteIfExists(next);
      Files.createFile(
          next, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
      Files.writeString(next, text, StandardOpenOption.WRITE, StandardOpenOption.SYNC);
      Files.move(next, target, StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      log.warn(
          "cannot save the cluster's key; after a restart, the peers must reach this member's peer"
              + " URL",
          field("error", e.toString()));
    }
  }
}
