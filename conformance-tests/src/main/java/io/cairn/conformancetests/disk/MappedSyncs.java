// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.disk;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/**
 * Reads what a file below a directory holds at the moment at which it is synced.
 *
 * <p>Two seeks in the file of the marks enclose each reading, and so give it a place in the trace.
 * Both seek to the reading's number, which is never 0.
 */
final class MappedSyncs implements OwnSyncs.Listener {
  /**
   * A range of a file before its sync.
   *
   * @param blocks the content from {@code offset} on; it ends early at the end of the file
   */
  record Reading(Path file, long offset, long length, List<byte[]> blocks) {}

  private static final int BLOCK_BYTES = 4096;
  private static final int BUFFER_BYTES = 256 * BLOCK_BYTES;

  private final Path directory;
  private final FileChannel marks;
  private final List<Reading> readings = new CopyOnWriteArrayList<>();

  /** Most blocks are the same at each sync, and are kept once. */
  private final Map<ByteBuffer, byte[]> distinctBlocks = new HashMap<>();

  // Written by the thread of the trap, and read when the trace has ended.
  private volatile @Nullable Throwable failure;

  MappedSyncs(Path directory, FileChannel marks) {
    this.directory = directory;
    this.marks = marks;
  }

  /**
   * The readings, in the order of their numbers.
   *
   * @throws UntraceableException if one has failed
   */
  List<Reading> readings() {
    if (failure != null) {
      throw new UntraceableException("the sync of a mapped file: " + failure);
    }
    return readings;
  }

  @Override
  public void beforeFsync(int descriptor) {
    try {
      Path link = Path.of("/proc/self/fd/" + descriptor);
      if (Files.isSymbolicLink(link)) {
        // Closing a descriptor of our own would release the engine's locks on the file.
        read(Files.readSymbolicLink(link), 0, Inode.BYTES_MAX, descriptor, 0);
      }
    } catch (IOException | RuntimeException | OutOfMemoryError e) {
      failure = e;
    }
  }

  @Override
  public void beforeMsync(long address, long length) {
    try (Arena arena = Arena.ofConfined()) {
      int page = (int) Libc.call("getpagesize");
      long end = address + Math.ceilDiv(length, page) * page;
      int memory = (int) Libc.call("open", arena.allocateFrom("/proc/self/mem").address());
      try {
        for (String mapping : Files.readAllLines(Path.of("/proc/self/maps"))) {
          readMapping(mapping, address, end, memory);
        }
      } finally {
        Libc.call("close", memory);
      }
    } catch (IOException | RuntimeException | OutOfMemoryError e) {
      failure = e;
    }
  }

  /** A mapping is a line with its addresses, permissions, offset, device, inode and file. */
  private void readMapping(String mapping, long from, long to, int memory) throws IOException {
    String[] fields = mapping.split("[- ]", 3);
    long start = Long.parseUnsignedLong(fields[0], 16);
    long first = Math.max(from, start);
    long end = Math.min(to, Long.parseUnsignedLong(fields[1], 16));
    if (first < end) {
      String[] rest = fields[2].split(" +", 5);
      if (rest[0].endsWith("s") && rest.length == 5) {
        long offset = Long.parseLong(rest[1], 16) + first - start;
        read(Path.of(rest[4]), offset, end - first, memory, first);
      }
    }
  }

  private void read(Path file, long offset, long length, int source, long position)
      throws IOException {
    if (file.startsWith(directory) && !file.toString().endsWith(" (deleted)")) {
      int number = readings.size() + 1;
      List<byte[]> blocks = new ArrayList<>();
      marks.position(number);
      readBlocks(source, position, Math.min(length, Inode.BYTES_MAX), blocks);
      readings.add(new Reading(file, offset, length, blocks));
      marks.position(number);
    }
  }

  private void readBlocks(int source, long position, long length, List<byte[]> blocks) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment buffer = arena.allocate(BUFFER_BYTES);
      for (long done = 0; done < length; ) {
        MemorySegment vector =
            arena.allocateFrom(JAVA_LONG, buffer.address(), Math.min(BUFFER_BYTES, length - done));
        // Unlike the other reads, this call is not traced, so no injected fault can hit it.
        long count = Libc.call("preadv2", source, vector.address(), 1, position + done, 0);
        if (count <= 0) {
          return;
        }
        for (long at = 0; at < count; at += BLOCK_BYTES) {
          byte[] block = buffer.asSlice(at, Math.min(BLOCK_BYTES, count - at)).toArray(JAVA_BYTE);
          blocks.add(distinctBlocks.computeIfAbsent(ByteBuffer.wrap(block), _ -> block));
        }
        done += count;
      }
    }
  }
}
