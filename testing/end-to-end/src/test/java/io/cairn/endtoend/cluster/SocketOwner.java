// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.cluster;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.OptionalLong;

/**
 * Finds the process at the other end of a TCP connection over loopback. Linux lists sockets with
 * their inodes, and the open files of every process.
 */
final class SocketOwner {
  private static final String CLOSED = "0";
  private static final List<Path> TABLES =
      List.of(Path.of("/proc/self/net/tcp"), Path.of("/proc/self/net/tcp6"));

  // The latest copy of the tables, and when its reading began. Guarded by this.
  private List<String> sockets = List.of();
  private long readNanos = System.nanoTime();

  /**
   * Returns the process in {@code pids} that still owns the socket between the two ports, if any.
   */
  OptionalLong pidOf(int itsPort, int ourPort, Collection<Long> pids) throws IOException {
    String inode = inode(itsPort, ourPort);
    if (inode.equals(CLOSED)) {
      return OptionalLong.empty();
    }
    return pids.stream().mapToLong(pid -> pid).filter(pid -> owns(pid, inode)).findFirst();
  }

  private String inode(int itsPort, int ourPort) throws IOException {
    String local = String.format(":%04X", itsPort);
    String remote = String.format(":%04X", ourPort);
    for (String line : socketsAfter(System.nanoTime())) {
      if (line.contains(local)) {
        // sl, local address, remote address, state, queues, timer, retransmits, uid, timeout, inode
        String[] fields = line.strip().split("\\s+", -1);
        if (fields.length > 9 && fields[1].endsWith(local) && fields[2].endsWith(remote)) {
          return fields[9];
        }
      }
    }
    return CLOSED;
  }

  /**
   * Waiting callers share one reading. Otherwise a busy machine falls behind the members' retries,
   * and no handshake finishes in time.
   */
  private synchronized List<String> socketsAfter(long nanos) throws IOException {
    if (readNanos - nanos <= 0) {
      long begun = System.nanoTime();
      List<String> lines = new ArrayList<>();
      for (Path table : TABLES) {
        lines.addAll(Files.readAllLines(table));
      }
      sockets = lines;
      readNanos = begun;
    }
    return sockets;
  }

  private static boolean owns(long pid, String inode) {
    Path wanted = Path.of("socket:[" + inode + "]");
    try (DirectoryStream<Path> files =
        Files.newDirectoryStream(Path.of("/proc", Long.toString(pid), "fd"))) {
      for (Path file : files) {
        if (isLink(file, wanted)) {
          return true;
        }
      }
      return false;
    } catch (IOException e) {
      return false; // The process has ended.
    }
  }

  private static boolean isLink(Path file, Path wanted) {
    try {
      return Files.readSymbolicLink(file).equals(wanted);
    } catch (IOException e) {
      return false; // Closed meanwhile.
    }
  }
}
