// SPDX-License-Identifier: Apache-2.0
package io.cairn.networkgrpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.environment.FreePorts;
import io.cairn.spi.network.PeerNetwork.Channel;
import io.grpc.ClientCall;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each kind of rejection, and its messages on both sides. */
final class HandshakeTest {

  @Test
  void memberOfAnotherClusterIsRefused() throws Exception {
    PeerIdentity elsewhere = new PeerIdentity(0xbad, 1, 101, 1);
    try (TestMember one = new TestMember(elsewhere, TestMember.options()).start();
        TestMember two = new TestMember(2, 1).start()) {
      one.reach(two);

      one.events.await("refused 2 OTHER_CLUSTER");

      one.events.awaitPart("cluster ID mismatch: 1 belongs to cluster bad, 2 to cluster c1");
      two.events.awaitPart("cluster ID mismatch: 1 belongs to cluster bad, 2 to cluster c1");
      assertThat(two.events.count("connected")).isZero();
    }
  }

  @Test
  void callerThatExpectsAnotherMemberIsRefused() throws Exception {
    try (TestMember one = new TestMember(1, 1).start();
        TestMember two = new TestMember(2, 1).start()) {
      one.network.reach(3, List.of(two.url()));

      one.events.await("refused 3 OTHER_MEMBER");

      two.events.awaitPart("1 expected member 3 at the address of member 2");
    }
  }

  @Test
  void refusalIsLoggedOnceHoweverOftenItIsRepeated() throws Exception {
    try (TestMember one = new TestMember(1, 1);
        TestMember two = new TestMember(2, 1).start()) {
      AtomicInteger asked = new AtomicInteger();
      two.network.admit((member, incarnation, boot, _) -> {
        two.events.add("asked " + asked.incrementAndGet());
        return "incarnation " + incarnation + " is not the one that was bound";
      });
      one.start();
      one.reach(two);

      two.events.await("asked 3");

      one.events.await("refused 2 UNWELCOME");
      assertThat(one.events.count("refused 2")).isEqualTo(1);
      assertThat(one.events.count("refused the connection")).isEqualTo(1);
      assertThat(two.events.count("rejected stream")).isEqualTo(1);
      assertThat(two.events.count("incarnation 101 is not the one that was bound")).isEqualTo(1);
    }
  }

  @Test
  void callerRejectedByGateGetsNoMessages() throws Exception {
    try (TestMember one = new TestMember(1, 1);
        TestMember two = new TestMember(2, 1).start()) {
      one.network.admit((member, incarnation, boot, _) -> "boot " + boot + " was seen before");
      one.start();
      one.reach(two);

      one.events.awaitPart("boot 1 was seen before");

      one.send(two, Channel.CONSENSUS, "never");
      one.events.await("lost 2");
      assertThat(two.events.startingWith("CONSENSUS")).isEmpty();
      assertThat(one.events.count("connected")).isZero();
    }
  }

  /** This is how members that joined later tell a member that it has lost its data directory. */
  @Test
  void callerRejectedByGateGetsReasonWhenConnectingBack() throws Exception {
    InetSocketAddress address =
        new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePorts.next());
    PeerNetworkOptions options =
        new PeerNetworkOptions(
            List.of("http://127.0.0.1:" + address.getPort()),
            null,
            1 << 20,
            1 << 22,
            2000,
            1000,
            256);
    try (TestMember one = new TestMember(1, 1).start();
        TestMember two = new TestMember(new PeerIdentity(TestMember.CLUSTER, 2, 102, 1), options)) {
      two.network.admit((member, incarnation, boot, _) -> "not the directory that was bound");
      two.startAt(address);

      two.reach(one);

      one.events.await("refused 2 UNWELCOME");
      one.events.awaitPart("not the directory that was bound");
    }
  }

  @Test
  void streamOutlivesTheCallThatPromptedIt() throws Exception {
    InetSocketAddress address =
        new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePorts.next());
    try (TestMember one = new TestMember(1, 1).start();
        TestMember two = new TestMember(2, 1);
        HostilePeerTest.RawClient caller = new HostilePeerTest.RawClient(one)) {
      one.network.reach(2, List.of("http://127.0.0.1:" + address.getPort()));
      one.events.awaitPart("peer became inactive");
      two.startAt(address);
      ClientCall<byte[], byte[]> prompt = caller.call(caller.greeting(two.self));
      caller.events.await("greeted");
      one.events.awaitPart("stream-writer-type=CONSENSUS");

      prompt.cancel("the caller gives up", null);

      one.events.awaitPart("stream-reader-type=CONSENSUS");
      one.send(two, Channel.CONSENSUS, "still here");
      two.events.await("CONSENSUS 1 still here");
      assertThat(one.events.count("stream-writer-type=CONSENSUS")).isOne();
    }
  }

  @Test
  void copyOfARunningMemberIsRefusedBeforeTheGateSeesIt() throws Exception {
    try (TestMember one = new TestMember(1, 1);
        TestMember original = new TestMember(2, 1).start();
        TestMember copy = new TestMember(2, 2).start()) {
      one.network.admit((_, _, boot, _) -> {
        one.events.add("gate saw start " + boot);
        return null;
      });
      TestMember.connect(one.start(), original);

      copy.reach(one);

      copy.events.await("refused 1 UNWELCOME");
      assertThat(copy.events.startingWith("refused 1")).startsWith("refused 1 OTHER_MEMBER");
      assertThat(one.events.count("gate saw start 2")).isZero();
      one.send(original, Channel.CONSENSUS, "still here");
      original.events.await("CONSENSUS 1 still here");
    }
  }

  @Test
  void removedMemberIsToldByAnyMember() throws Exception {
    try (TestMember one = new TestMember(1, 1).start();
        TestMember two = new TestMember(2, 1).start()) {
      TestMember.connect(one, two);

      one.network.forget(2, "on request");

      two.events.await("refused 1 REMOVED");
      two.events.awaitPart("the member 2 has been permanently removed on request");
      assertThat(two.events.count("refused 1")).isEqualTo(1);
      one.send(two, Channel.CONSENSUS, "never");
      assertThat(two.events.startingWith("CONSENSUS")).isEmpty();
    }
  }

  @Test
  void formerClusterCallsNoMemberRemoved(@TempDir Path folder) throws Exception {
    try (TestMember former = new TestMember(1, 1);
        TestMember two = new TestMember(2, 1, folder.resolve("key")).start()) {
      former.network.forget(2);
      former.start();

      two.reach(former);

      two.events.await("refused 1 OTHER_MEMBER");
    }
  }

  @Test
  void memberRemovedWhileDownIsToldWhenItConnects() throws Exception {
    try (TestMember one = new TestMember(1, 1);
        TestMember two = new TestMember(2, 1).start()) {
      one.network.forget(2);
      one.start();

      two.reach(one);

      two.events.await("refused 1 REMOVED");
      one.events.awaitPart("rejected stream from remote peer because it was removed");
    }
  }
}
