// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import org.junit.jupiter.api.Test;

final class ConnectTest {
  @Test
  void timeoutNamesItsOption() throws IOException {
    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
      ToolRun run =
          ToolRun.of(
              "undo",
              "/",
              "--dial-timeout=100ms",
              "--endpoints=127.0.0.1:" + silent.getLocalPort());

      assertThat(run.exitCode()).isOne();
      assertThat(run.err()).contains("connect", "--dial-timeout");
    }
  }
}
