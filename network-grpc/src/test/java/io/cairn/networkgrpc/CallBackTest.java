// SPDX-License-Identifier: Apache-2.0
package io.cairn.networkgrpc;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.environment.FreePorts;
import io.cairn.environment.ThreadLanes;
import io.cairn.harness.TcpRelay;
import io.cairn.networkgrpc.HostilePeerTest.RawClient;
import io.cairn.spi.network.PeerNetwork.Channel;
import io.cairn.spi.store.Bytes;
import io.grpc.Metadata;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Tests a member that can connect to others, but that nobody can connect to. */
final class CallBackTest {
  private static final String CALLED_BACK = "has called back instead";
  private static final String ACTIVE = "peer became active";

  /** Starts member 2, which listens nowhere, and introduces it to {@code open}. */
  private static TestMember startHidden(long boot, TestMember open) {
    TestMember hidden = new TestMember(2, boot);
    hidden.network.respond((_, request) -> CompletableFuture.completedFuture(request));
    hidden.network.start(hidden.self);
    open.reach(hidden);
    hidden.reach(open);
    return hidden;
  }

  @Test
  void everyChannelReachesIt() throws Exception {
    try (TestMember open = new TestMember(1, 1).start();
        TestMember hidden = startHidden(1, open)) {
      open.events.awaitCount("stream-writer-type", Channel.values().length);

      for (Channel channel : Channel.values()) {
        open.send(hidden, channel, "in");
        hidden.events.await(channel + " 1 in");
        hidden.send(open, channel, "out");
        open.events.await(channel + " 2 out");
      }
      assertThat(open.network.request(2, Bytes.utf8("echo"), TimeUnit.MINUTES.toNanos(1)))
          .succeedsWithin(Duration.ofMinutes(1))
          .isEqualTo(Bytes.utf8("echo"));
      assertThat(open.network.connectedNanos(2)).isNotNegative();
      assertThat(open.events.count(CALLED_BACK)).isOne();
    }
  }

  @Test
  void itReceivesMoreThanOneWindow() throws Exception {
    try (TestMember open = new TestMember(1, 1).start();
        TestMember hidden = startHidden(1, open)) {
      open.events.awaitCount("stream-writer-type", Channel.values().length);
      String megabyte = "x".repeat(1_000_000);

      for (int i = 1; i <= 3 * BatchStream.WINDOW_BYTES / megabyte.length(); i++) {
        open.send(hidden, Channel.SNAPSHOT, megabyte);
        hidden.events.awaitCount("SNAPSHOT 1 1000000 bytes", i);
      }

      assertThat(open.events.count("lost TCP streaming connection")).isZero();
    }
  }

  @Test
  void memberThatWasNotAskedCannotTakeOverTheLink() throws Exception {
    try (TestMember open = new TestMember(1, 1).start();
        RawClient caller = new RawClient(open)) {
      open.network.reach(2, List.of("http://127.0.0.1:" + FreePorts.next()));
      open.events.awaitPart("peer became inactive");
      Metadata unasked = caller.greeting(2);
      unasked.put(Metadata.Key.of("cairn-call-back", Metadata.ASCII_STRING_MARSHALLER), "made");

      caller.call(unasked);

      caller.events.await("closed UNAVAILABLE the call is not needed");
    }
  }

  /** The attempt that is in progress would time out only after ten minutes. */
  @Test
  @EnabledOnOs(value = OS.LINUX, disabledReason = "Linux drops what exceeds a socket's backlog")
  void itIsAskedBeforeAnAttemptTimesOutAtAPortThatDropsPackets() throws Exception {
    var patient = new PeerNetworkOptions(List.of(), null, 1 << 20, 1 << 22, 2000, 600_000, 256);
    var self = new PeerIdentity(TestMember.CLUSTER, 1, 101, 1);
    try (ThreadLanes time = new ThreadLanes(AssertionError::new);
        ServerSocket full = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        Socket _ = new Socket(full.getInetAddress(), full.getLocalPort());
        Socket _ = new Socket(full.getInetAddress(), full.getLocalPort());
        TestMember hidden = new TestMember(2, 1)) {
      var timers = new SkippedDelay(time, TimeUnit.MINUTES.toNanos(1), new Events());
      try (TestMember open = new TestMember(self, patient, timers).start()) {
        open.network.reach(2, List.of("http://127.0.0.1:" + full.getLocalPort()));
        timers.events().await("overdue");

        hidden.network.start(hidden.self);
        hidden.reach(open);

        open.events.awaitPart("no connection within 60000 ms");
      }
    }
  }

  @Test
  void itIsAskedIfItsNameIsUnknown() throws Exception {
    assertCallsBackFrom("http://member.invalid:2380");
  }

  @Test
  void itIsAskedIfAnotherMemberHasItsAddress() throws Exception {
    try (TestMember other = new TestMember(3, 1).start()) {
      assertCallsBackFrom(other.url());
    }
  }

  @Test
  void itIsAskedIfAProxyClosesItsConnections() throws Exception {
    try (TcpRelay proxy = new TcpRelay(InetAddress.getLoopbackAddress(), _ -> {})) {
      assertCallsBackFrom("http://127.0.0.1:" + proxy.port());
    }
  }

  @Test
  void itIsAskedIfAProxyStaysSilent() throws Exception {
    try (ServerSocket proxy = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      assertCallsBackFrom("http://127.0.0.1:" + proxy.getLocalPort());
    }
  }

  private static void assertCallsBackFrom(String url) throws Exception {
    try (TestMember open = new TestMember(1, 1).start();
        TestMember hidden = new TestMember(2, 1).start()) {
      open.network.reach(2, List.of(url));
      hidden.reach(open);

      open.events.awaitPart(CALLED_BACK);
      hidden.events.awaitPart("a remote peer could not connect to this member");
    }
  }

  @Test
  void itsExitIsReported() throws Exception {
    try (TestMember open = new TestMember(1, 1).start()) {
      try (TestMember _ = startHidden(1, open)) {
        open.events.awaitPart(ACTIVE);
        assertThat(open.gone).isEmpty();
      }

      assertThat(open.gone.poll(1, TimeUnit.MINUTES)).isEqualTo(2);
    }
  }

  @Test
  @Tag("soak")
  void itsCallsOutlastTheCheckForIdleConnections() throws Exception {
    try (TestMember open = new TestMember(1, 1).start();
        TestMember _ = startHidden(1, open)) {
      open.events.awaitCount("stream-writer-type", Channel.values().length);

      try (Socket idle = new Socket(open.address().getAddress(), open.address().getPort())) {
        idle.getOutputStream().write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(US_ASCII));
        idle.getInputStream().transferTo(OutputStream.nullOutputStream());
      }

      assertThat(open.network.request(2, Bytes.utf8("echo"), TimeUnit.MINUTES.toNanos(1)))
          .succeedsWithin(Duration.ofMinutes(1));
      assertThat(open.events.count("lost TCP streaming connection")).isZero();
    }
  }

  @Test
  void itCallsBackAfterItsRestart() throws Exception {
    try (TestMember open = new TestMember(1, 1).start()) {
      try (TestMember _ = startHidden(1, open)) {
        open.events.awaitPart(ACTIVE);
      }
      try (TestMember hidden = startHidden(2, open)) {
        open.events.awaitCount(ACTIVE, 2);

        open.send(hidden, Channel.CONSENSUS, "again");

        hidden.events.await("CONSENSUS 1 again");
        assertThat(open.events.startingWith("connected")).contains("connected 2 102 2");
      }
    }
  }

  @Test
  void itCallsBackAfterTheOtherHasRestarted() throws Exception {
    TestMember first = new TestMember(1, 1).start();
    try (TestMember hidden = startHidden(1, first)) {
      try (first) {
        first.events.awaitPart(ACTIVE);
      }
      try (TestMember second = new TestMember(1, 2).startAt(first.address())) {
        second.reach(hidden);
        second.events.awaitPart(ACTIVE);

        second.send(hidden, Channel.CONSENSUS, "again");

        hidden.events.await("CONSENSUS 1 again");
        assertThat(hidden.events.startingWith("connected")).contains("connected 1 101 2");
      }
    }
  }
}
