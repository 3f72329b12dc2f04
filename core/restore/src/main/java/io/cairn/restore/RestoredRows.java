// SPDX-License-Identifier: Apache-2.0
package io.cairn.restore;

import io.cairn.kernel.state.Tables;
import io.cairn.spi.environment.Disk;
import io.cairn.spi.environment.DiskFile;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.StorageException;
import io.cairn.spi.store.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/**
 * The file that holds a restored state for a backend that is not durable. The file lies in the
 * engine's directory, and is loaded whenever that engine is opened.
 *
 * <p>The file is a sequence of blocks, and an empty block ends it. A block has its length (4
 * bytes), rows, and the CRC-32C of all rows so far (4). A row has its table's position in {@link
 * Tables#ALL} (1), and then its key and its value, each after a length (4). Numbers are big endian.
 */
@OnLane("caller")
public final class RestoredRows implements AutoCloseable {
  private static final String NAME = "/RESTORED";

  private final DiskFile file;
  private final CRC32C checksum = new CRC32C();
  private long end;

  private RestoredRows(DiskFile file) {
    this.file = file;
  }

  /** Creates the file in an engine's directory. */
  public static RestoredRows create(Disk disk, String directory) throws IOException {
    return new RestoredRows(disk.create(directory + NAME));
  }

  /**
   * Passes the rows to {@code target} in batches. Does nothing if the directory has no such file.
   *
   * @throws StorageException if the file is damaged or cannot be read
   */
  public static void load(Disk disk, String directory, Consumer<List<Mutation>> target) {
    String path = directory + NAME;
    try {
      if (!disk.exists(path)) {
        return;
      }
      try (RestoredRows rows = new RestoredRows(disk.open(path))) {
        for (ByteBuffer block = rows.readBlock(path);
            block.hasRemaining();
            block = rows.readBlock(path)) {
          List<Mutation> batch = new ArrayList<>();
          while (block.hasRemaining()) {
            batch.add(new Mutation.Put(Tables.ALL.get(block.get()), take(block), take(block)));
          }
          target.accept(batch);
        }
      }
    } catch (IOException e) {
      throw new StorageException.Failed("cannot read '" + path + "': " + e.getMessage(), e);
    }
  }

  /** Appends a block of puts. */
  public void write(List<Mutation> batch) {
    List<Mutation.Put> rows = batch.stream().map(Restoration::requirePut).toList();
    int length =
        rows.stream()
            .mapToInt(row -> 1 + 2 * Integer.BYTES + row.key().length() + row.value().length())
            .sum();
    ByteBuffer block = ByteBuffer.allocate(length + 2 * Integer.BYTES).putInt(length);
    for (Mutation.Put row : rows) {
      block.put((byte) Tables.ALL.indexOf(row.table()));
      block.putInt(row.key().length()).put(row.key().asByteBuffer());
      block.putInt(row.value().length()).put(row.value().asByteBuffer());
    }
    checksum.update(block.array(), Integer.BYTES, length);
    try {
      file.write(end, block.putInt((int) checksum.getValue()).flip());
    } catch (IOException e) {
      throw unwritable(e);
    }
    end += block.capacity();
  }

  /** Ends the file, and makes it durable. */
  public void finish() {
    write(List.of());
    try {
      file.sync();
    } catch (IOException e) {
      throw unwritable(e);
    }
  }

  @Override
  public void close() throws IOException {
    file.close();
  }

  private ByteBuffer readBlock(String path) throws IOException {
    ByteBuffer block = read(read(Integer.BYTES, path).getInt(), path);
    checksum.update(block.duplicate());
    if (read(Integer.BYTES, path).getInt() != (int) checksum.getValue()) {
      throw damaged(path);
    }
    return block;
  }

  private ByteBuffer read(int length, String path) throws IOException {
    if (length < 0 || length > file.size() - end) {
      throw damaged(path);
    }
    ByteBuffer content = ByteBuffer.allocate(length);
    file.read(end, content);
    end += length;
    return content.flip();
  }

  private static Bytes take(ByteBuffer block) {
    byte[] content = new byte[block.getInt()];
    block.get(content);
    return Bytes.of(content);
  }

  private StorageException damaged(String path) {
    return new StorageException.Damaged(
        "the file '%s' is damaged near offset %d; check the disk, and restore again"
            .formatted(path, end));
  }

  private static StorageException unwritable(IOException cause) {
    return new StorageException.Failed(
        "cannot write the restored rows: " + cause.getMessage(), cause);
  }
}
