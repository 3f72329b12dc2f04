// SPDX-License-Identifier: Apache-2.0
package io.cairn.operations.undo;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cairn.environment.FileFailure;
import io.cairn.operations.ToolException;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyValue;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.Optional;
import java.util.stream.LongStream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The file in which the runs of one undo note their writes, so that it can be reversed whole.
 *
 * <p>After a title, each line has a key in Base64 and the numbers of a {@link Write}. The last line
 * of a key counts. A write is on disk as {@link #UNKNOWN} before it is sent. If its response is
 * lost, its version and checksum identify it.
 */
@OnLane("caller")
public final class RunRecord implements AutoCloseable {
  /** In place of a revision: the write may have been applied. */
  static final long UNKNOWN = 0;

  /** In place of a revision: the write has not been applied. */
  static final long UNWRITTEN = -1;

  /** A write that took a key from the revision {@code guard} to {@code version}; 0 means absent. */
  record Write(Bytes key, long guard, long revision, long version, long checksum) {
    static Write of(Difference difference, long revision) {
      KeyValue former = difference.former();
      return new Write(
          difference.key(),
          difference.guard(),
          revision,
          difference.nextVersion(),
          former == null ? 0 : checksumOf(former));
    }

    /** Whether this write made {@code last}, which is a put or a deletion of its key. */
    boolean made(KeyValue last) {
      return revision == UNKNOWN
          ? last.version() == version && (version == 0 || checksumOf(last) == checksum)
          : last.modRevision() == revision;
    }

    private static long checksumOf(KeyValue kv) {
      var checksum = new CRC32C();
      checksum.update(kv.value().asByteBuffer());
      return checksum.getValue() ^ kv.lease();
    }
  }

  private final Path path;
  private final FileChannel file;
  private final StringBuilder unsaved = new StringBuilder();

  /** The writes of earlier runs, each with its line as the value. */
  private final SavedKeys earlier;

  private RunRecord(Path path, FileChannel file, SavedKeys earlier) {
    this.path = path;
    this.file = file;
    this.earlier = earlier;
  }

  /** Returns a name that other users of the directory cannot guess. */
  public static Path newPath() {
    return Scratch.temporary()
        .toAbsolutePath()
        .resolve("cairn-undo-" + HexFormat.of().toHexDigits(new SecureRandom().nextLong()));
  }

  /** Opens or creates the record of the undo that {@code title} describes. */
  public static RunRecord open(Path path, String title, Scratch scratch) throws ToolException {
    return open(path, title, scratch, true);
  }

  /** Opens an existing record, and never changes it. */
  public static RunRecord read(Path path, String title, Scratch scratch) throws ToolException {
    return open(path, title, scratch, false);
  }

  /** Continues the record in a nameless file, which stays open unless the result is closed. */
  public static RunRecord in(FileChannel file, String title, Scratch scratch) throws ToolException {
    try {
      return load(scratch.directory(), file.position(0), title, scratch, true);
    } catch (IOException e) {
      throw failure(scratch.directory(), e);
    }
  }

  private static RunRecord open(Path path, String title, Scratch scratch, boolean writes)
      throws ToolException {
    try {
      FileChannel file =
          FileChannel.open(
              path,
              writes
                  ? EnumSet.of(
                      StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE)
                  : EnumSet.of(StandardOpenOption.READ),
              PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
      try {
        if (file.tryLock(0, Long.MAX_VALUE, !writes) == null) {
          throw new IOException("another run is using it");
        }
        return load(path, file, title, scratch, writes);
      } catch (IOException | RuntimeException e) {
        file.close();
        throw e;
      }
    } catch (IOException e) {
      throw failure(path, e);
    }
  }

  private static RunRecord load(
      Path path, FileChannel file, String title, Scratch scratch, boolean writes)
      throws IOException {
    RunRecord record = new RunRecord(path, file, scratch.newKeys());
    if (file.size() > 0) {
      long end = record.load(title);
      if (writes) {
        file.truncate(end).position(end);
      }
    } else if (writes) {
      record.unsaved.append(title).append('\n');
    } else {
      throw new IOException("it is empty, so it names no write to take back");
    }
    return record;
  }

  /** The write of a key that an earlier run has applied, or may have. */
  Optional<Write> findEarlier(Bytes key) {
    return earlier.find(key).map(line -> parse(line.value().toUtf8()));
  }

  /** All that {@link #findEarlier} finds, in key order. */
  Iterable<Write> listEarlier() {
    return () -> earlier.stream().map(line -> parse(line.value().toUtf8())).iterator();
  }

  void add(Write write) {
    unsaved.append(Base64.getEncoder().encodeToString(write.key().toByteArray()));
    LongStream.of(write.guard(), write.revision(), write.version(), write.checksum())
        .forEach(number -> unsaved.append(' ').append(number));
    unsaved.append('\n');
  }

  /** Returns when all that was added is on disk. */
  public void save() throws ToolException {
    if (unsaved.isEmpty()) {
      return;
    }
    ByteBuffer lines = ISO_8859_1.encode(unsaved.toString());
    unsaved.setLength(0);
    try {
      while (lines.hasRemaining()) {
        file.write(lines);
      }
      file.force(false);
    } catch (IOException e) {
      throw failure(path, e);
    }
  }

  @Override
  public void close() throws ToolException {
    try (file) {
      save();
    } catch (IOException e) {
      throw failure(path, e);
    }
  }

  /** Returns the end of the last whole line. A crash can leave a part of a line after it. */
  private long load(String title) throws IOException {
    InputStream in = new BufferedInputStream(Channels.newInputStream(file));
    String start = new String(in.readNBytes(title.length()), ISO_8859_1);
    String rest = start.equals(title) ? readLine(in) : null;
    if (rest == null || !rest.isBlank()) {
      throw new IOException("it is not the record of this undo in this cluster");
    }
    long end = (long) title.length() + rest.length();
    for (String whole; (whole = readLine(in)) != null; end += whole.length()) {
      String line = whole.stripTrailing();
      try {
        Write write = parse(line);
        if (write.revision() == UNWRITTEN) {
          earlier.remove(write.key());
        } else {
          earlier.put(new KeyValue(write.key(), 0, 0, 0, Bytes.utf8(line), 0));
        }
      } catch (IllegalArgumentException e) {
        throw new IOException("it is damaged at byte " + end, e);
      }
    }
    return end;
  }

  /** Returns a line with its end, which a copy to another system may have turned into CRLF. */
  private static @Nullable String readLine(InputStream in) throws IOException {
    var line = new StringBuilder();
    for (int next; (next = in.read()) >= 0; ) {
      line.append((char) next);
      if (next == '\n') {
        return line.toString();
      }
    }
    return null;
  }

  private static Write parse(String line) {
    String[] words = line.split(" ", -1);
    if (words.length != 5) {
      throw new IllegalArgumentException("a line must have five words");
    }
    return new Write(
        Bytes.of(Base64.getDecoder().decode(words[0])),
        Long.parseLong(words[1]),
        Long.parseLong(words[2]),
        Long.parseLong(words[3]),
        Long.parseLong(words[4]));
  }

  private static ToolException failure(Path path, IOException cause) {
    return new ToolException(
        "cannot use the record '%s': %s".formatted(path, FileFailure.describe(cause)), cause);
  }
}
