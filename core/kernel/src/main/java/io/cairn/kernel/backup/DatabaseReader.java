// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.backup;

import io.cairn.internal.InvariantViolation;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Reads a backup written by Cairn or etcd: a bbolt database, followed by its SHA-256 if the backup
 * was saved over the network.
 *
 * <p>A file of any size is read one page at a time, in ascending key order; see {@link
 * BucketEntries}. <b>Failure.</b> {@link BackupException} for a file that is not such a database or
 * is damaged; another {@link IOException} if it cannot be read.
 */
@OnLane("caller")
public final class DatabaseReader {
  /**
   * The size of the digest at the end of a saved snapshot. The database itself is a multiple of 512
   * bytes long, so the file size shows whether a digest is present.
   */
  private static final int DIGEST_BYTES = 32;

  private static final int SECTOR_BYTES = 512;
  private static final int PAGE_BYTES_MIN = 1024;
  private static final int PAGE_BYTES_MAX = 64 << 10;
  private static final int COPY_BYTES = 256 << 10;
  private static final int BUCKETS_MAX = 1000;

  private final DatabaseBytes file;

  /** The size of the file without the digest. */
  private final long contentBytes;

  private final Pages.Meta meta;
  private final NavigableMap<String, Bytes> buckets;

  private DatabaseReader(DatabaseBytes file, long contentBytes, Pages.Meta meta)
      throws IOException {
    this.file = file;
    this.contentBytes = contentBytes;
    this.meta = meta;
    this.buckets = Collections.unmodifiableNavigableMap(new TreeMap<>(readBuckets()));
  }

  /** Opens a file; its pages are checked as they are read. */
  public static DatabaseReader open(DatabaseBytes file) throws IOException {
    return open(file, false);
  }

  /**
   * Opens a file after checking the digest at its end.
   *
   * @throws BackupException if the digest is wrong or missing
   */
  public static DatabaseReader openVerified(DatabaseBytes file) throws IOException {
    return open(file, true);
  }

  private static DatabaseReader open(DatabaseBytes file, boolean verified) throws IOException {
    long size = file.size();
    long content = size % SECTOR_BYTES == DIGEST_BYTES ? size - DIGEST_BYTES : size;
    Pages.Meta meta = newest(file, content);
    if (content / meta.pageBytes() < meta.end()) {
      throw new BackupException(
          ("the backup is truncated: the file has %d bytes, but its database has %d "
                  + "pages of %d bytes. Copy the file again, or use another backup")
              .formatted(size, meta.end(), meta.pageBytes()));
    }
    if (verified) {
      if (content == size) {
        throw new BackupException("snapshot missing hash but --skip-hash-check=false");
      }
      checkDigest(file, content);
    }
    return new DatabaseReader(file, content, meta);
  }

  /** Checks the digest, if there is one. */
  public void checkDigest() throws IOException {
    if (contentBytes < file.size()) {
      checkDigest(file, contentBytes);
    }
  }

  private static void checkDigest(DatabaseBytes file, long contentBytes) throws IOException {
    MessageDigest sha = sha256();
    ByteBuffer buffer = ByteBuffer.allocate(COPY_BYTES);
    for (long at = 0; at < contentBytes; at += COPY_BYTES) {
      buffer.clear().limit((int) Math.min(COPY_BYTES, contentBytes - at));
      file.read(at, buffer);
      sha.update(buffer.flip());
    }
    byte[] computed = sha.digest();
    ByteBuffer stored = ByteBuffer.allocate(DIGEST_BYTES);
    file.read(contentBytes, stored);
    if (!Arrays.equals(computed, stored.array())) {
      throw new BackupException(
          "expected sha256 %s, got %s; the file is damaged or truncated"
              .formatted(decimal(stored.array()), decimal(computed)));
    }
  }

  /** Formats bytes as a list of decimal numbers, as Go prints a byte slice. */
  private static String decimal(byte[] bytes) {
    return IntStream.range(0, bytes.length)
        .mapToObj(i -> Integer.toString(bytes[i] & 0xff))
        .collect(Collectors.joining(" ", "[", "]"));
  }

  /** Creates a SHA-256 digest, for the checksum of a backup file or of restored content. */
  public static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new InvariantViolation("the Java runtime does not provide SHA-256: " + e);
    }
  }

  /** The size of the database, as etcd's tools report it. */
  public long databaseBytes() {
    return meta.end() * meta.pageBytes();
  }

  /** Returns the bucket names in ascending order. */
  public List<String> buckets() {
    return List.copyOf(buckets.navigableKeySet());
  }

  /** Returns a cursor over a bucket's entries. The cursor is empty if the bucket does not exist. */
  public BucketEntries entries(String bucket) throws IOException {
    Bytes location = buckets.get(bucket);
    if (location == null) {
      return new BucketEntries(
          this, bucket, DatabasePage.inline(this, bucket, Pages.emptyLeaf()), false);
    }
    long root = location.asByteBuffer().order(ByteOrder.LITTLE_ENDIAN).getLong();
    String where = "bucket '" + bucket + "'";
    DatabasePage page =
        root == 0
            ? DatabasePage.inline(
                this, where, location.slice(Pages.BUCKET_BYTES, location.length()))
            : DatabasePage.read(this, root);
    return new BucketEntries(this, bucket, page, false);
  }

  private NavigableMap<String, Bytes> readBuckets() throws IOException {
    NavigableMap<String, Bytes> found = new TreeMap<>();
    BucketEntries roots =
        new BucketEntries(this, "root", DatabasePage.read(this, meta.root()), true);
    while (roots.next()) {
      String name = roots.key().toUtf8();
      if (roots.value().length() < Pages.BUCKET_BYTES) {
        throw BackupException.damaged("bucket '" + name + "'", "its header is incomplete");
      }
      if (found.size() == BUCKETS_MAX) {
        throw new BackupException("the file has too many buckets to be an etcd database");
      }
      found.put(name, roots.value());
    }
    return found;
  }

  /** Returns the valid meta page with the higher transaction number. */
  private static Pages.Meta newest(DatabaseBytes file, long content) throws IOException {
    List<Pages.Meta> valid = new ArrayList<>();
    // The offset of the second meta page equals the page size. If the first meta page is invalid,
    // the page size is unknown, so try every possible size.
    for (long at = 0; at <= PAGE_BYTES_MAX; at = Math.max(PAGE_BYTES_MIN, at * 2)) {
      if (at + Pages.HEADER_BYTES + Pages.META_BYTES <= content) {
        ByteBuffer page = read(file, at, Pages.HEADER_BYTES + Pages.META_BYTES);
        Pages.Meta meta = Pages.readMeta(page);
        if (meta != null && isSound(meta) && (at == 0 || at == meta.pageBytes())) {
          valid.add(meta);
        }
      }
    }
    return valid.stream()
        .max((one, other) -> Long.compareUnsigned(one.transaction(), other.transaction()))
        .orElseThrow(() ->
            new BackupException(
                "the file is not a backup: it has no etcd database header, or its first "
                    + "two pages are damaged. Use a file written by 'etcdctl snapshot save'"));
  }

  private static boolean isSound(Pages.Meta meta) {
    return meta.pageBytes() >= PAGE_BYTES_MIN
        && meta.pageBytes() <= PAGE_BYTES_MAX
        && Integer.bitCount(meta.pageBytes()) == 1
        && meta.end() > 0;
  }

  int pageBytes() {
    return meta.pageBytes();
  }

  long pageCount() {
    return meta.end();
  }

  ByteBuffer read(long at, int length) throws IOException {
    return read(file, at, length);
  }

  void read(long at, ByteBuffer target) throws IOException {
    file.read(at, target);
  }

  private static ByteBuffer read(DatabaseBytes file, long at, int length) throws IOException {
    ByteBuffer buffer = ByteBuffer.allocate(length).order(ByteOrder.LITTLE_ENDIAN);
    file.read(at, buffer);
    return buffer.flip();
  }
}
