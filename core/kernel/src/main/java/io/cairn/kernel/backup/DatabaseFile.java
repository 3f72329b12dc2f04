// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.backup;

import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.function.LongConsumer;

/** Writes a backup to an output stream. Command-line tools use this class. */
@OnLane("caller")
public final class DatabaseFile implements AutoCloseable {
  private static final long STEP_BYTES = 256 * 1024;

  private final ChunkAssembler chunks = new ChunkAssembler();
  private final DatabaseWriter writer;

  /** Creates a writer for the buckets in {@code sources}. */
  public DatabaseFile(List<BucketSource> sources) {
    writer = new DatabaseWriter(sources, chunks);
  }

  /** The size of the database. The first call reads all buckets. */
  public long bytes() {
    while (!writer.isMeasured()) {
      writer.step(STEP_BYTES);
    }
    return writer.fileBytes();
  }

  /**
   * Writes the database, followed by its SHA-256. Call it once.
   *
   * @param progress receives the number of bytes written so far
   */
  public void write(OutputStream out, LongConsumer progress) throws IOException {
    long written = 0;
    do {
      writer.step(STEP_BYTES);
      if (writer.isFinished()) {
        chunks.cut();
      }
      for (Bytes chunk = chunks.poll(); chunk != null; chunk = chunks.poll()) {
        out.write(chunk.array(), chunk.offset(), chunk.length());
        written += chunk.length();
        progress.accept(written);
      }
    } while (!writer.isFinished());
    out.write(chunks.digest().toByteArray());
  }

  @Override
  public void close() {
    writer.close();
  }
}
