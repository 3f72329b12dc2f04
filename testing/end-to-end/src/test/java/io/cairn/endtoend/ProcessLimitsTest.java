// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a server with a low limit on open files. */
final class ProcessLimitsTest {
  /** Enough file descriptors for a member and a few clients. */
  private static final int OPEN_FILES = 400;

  private static final int VALUE_BYTES = 1 << 20;

  /** Enough puts to create new WAL segments and new engine files. */
  private static final int LARGE_PUTS = 100;

  @TempDir Path scratch;

  @Test
  @Tag("soak")
  void memberGoesOnWritingWhenClientsWantMoreConnectionsThanThereAreFiles() throws Exception {
    List<Socket> idle = new ArrayList<>();
    try (ServerProcess server = ServerProcess.startWithin("ulimit -n " + OPEN_FILES, scratch);
        GrpcClient early = new GrpcClient(server.port());
        GrpcClient late = new GrpcClient(server.port())) {
      early.putZeros("k", 1);
      for (int i = 0; i < OPEN_FILES; i++) {
        idle.add(new Socket(InetAddress.getLoopbackAddress(), server.port()));
      }

      for (int i = 0; i < LARGE_PUTS; i++) {
        early.putZeros("k", VALUE_BYTES);
      }

      assertThat(server.logLines()).filteredOn(line -> line.contains("LimitNOFILE")).hasSize(1);
      close(idle);
      late.putZeros("k", 1);
    } finally {
      close(idle);
    }
  }

  @Test
  void limitThatIsTooLowForAMemberIsNamed() throws Exception {
    String launcher = ServerProcess.launcher().toString();
    for (int files : List.of(20, 200)) {
      var ended =
          ServerProcess.run(
              List.of("/bin/sh", "-c", "ulimit -n " + files + " && exec \"$0\"", launcher));

      assertThat(ended.exitCode()).isEqualTo(1);
      assertThat(ended.lines().getLast())
          .contains("the limit of open files is " + files, "LimitNOFILE=");
    }
  }

  private static void close(List<Socket> sockets) throws IOException {
    for (Socket socket : sockets) {
      socket.close();
    }
  }
}
