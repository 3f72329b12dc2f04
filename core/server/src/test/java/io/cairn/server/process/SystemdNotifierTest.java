// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.environment.JsonEventLog;
import io.cairn.spi.environment.EventLog;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.channel.unix.Socket;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(value = OS.LINUX, disabledReason = "needs Linux's native transport")
final class SystemdNotifierTest {
  @TempDir Path folder;

  private final ByteArrayOutputStream written = new ByteArrayOutputStream();
  private final EventLog log =
      new JsonEventLog(List.of(written), EventLog.Level.INFO, JsonEventLog.Form.JSON);
  private Socket daemon;

  @BeforeEach
  void openSocket() {
    Epoll.ensureAvailability();
    daemon = Socket.newSocketDomainDgram();
  }

  @AfterEach
  void closeSocket() throws IOException {
    daemon.close();
  }

  @Test
  void theSocketOfTheEnvironmentIsToldOnce() throws IOException {
    String path = folder.resolve("notify").toString();
    daemon.bind(new DomainSocketAddress(path));

    SystemdNotifier.notifyReady(path, log);

    assertThat(received()).isEqualTo("READY=1");
    assertThat(written.toString(UTF_8))
        .contains("notifying init daemon", "successfully notified init daemon");
  }

  @Test
  void anAbstractSocketIsNotified() throws IOException {
    String name = "cairn-init-daemon-test-" + ProcessHandle.current().pid();
    daemon.bind(new DomainSocketAddress('\0' + name));

    SystemdNotifier.notifyReady("@" + name, log);

    assertThat(received()).isEqualTo("READY=1");
  }

  @Test
  void withoutASocketNothingIsSent() {
    SystemdNotifier.notifyReady(null, log);
    SystemdNotifier.notifyReady("", log);

    assertThat(written.toString(UTF_8)).isEmpty();
  }

  @Test
  void aSocketThatCannotBeReachedIsAnErrorInTheLog() throws IOException {
    Path gone = folder.resolve("gone");

    SystemdNotifier.notifyReady(gone.toString(), log);
    SystemdNotifier.notifyReady("vsock:2:1", log);

    assertThat(Files.exists(gone)).isFalse();
    assertThat(written.toString(UTF_8).lines().filter(line -> line.contains("\"error\"")))
        .hasSize(2)
        .allMatch(line -> line.contains("failed to notify systemd for readiness"));
  }

  @Test
  void datagramThatFindsNoRoomIsAnErrorInTheLog() throws IOException {
    Path path = folder.resolve("full");
    daemon.bind(new DomainSocketAddress(path.toString()));
    fillQueueOf(path);

    SystemdNotifier.notifyReady(path.toString(), log);

    assertThat(written.toString(UTF_8))
        .contains("failed to notify systemd for readiness", "the socket's queue is full")
        .doesNotContain("successfully");
  }

  private static void fillQueueOf(Path path) throws IOException {
    Socket sender = Socket.newSocketDomainDgram();
    ByteBuffer message = ByteBuffer.allocateDirect(1);
    byte[] name = path.toString().getBytes(UTF_8);
    int sent;
    do {
      sent = sender.sendToDomainSocket(message, 0, 1, name);
    } while (sent > 0);
    sender.close();
  }

  private String received() throws IOException {
    ByteBuffer buffer = ByteBuffer.allocateDirect(100);
    int length = daemon.recvFromDomainSocket(buffer, 0, buffer.capacity()).receivedAmount();
    byte[] text = new byte[length];
    buffer.get(text);
    return new String(text, UTF_8);
  }
}
