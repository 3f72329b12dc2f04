// SPDX-License-Identifier: Apache-2.0
package io.cairn.networkgrpc;

import io.cairn.environment.FreePorts;
import io.cairn.environment.SplitMixRng;
import io.cairn.environment.SystemTime;
import io.cairn.environment.ThreadLanes;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.network.PeerNetwork.Channel;
import io.cairn.spi.network.PeerNetwork.Refusal;
import io.cairn.spi.network.PeerNetwork.Watcher;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.tls.TlsProvider;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.Nullable;

/**
 * A peer network with all handlers registered, which records its events. A message is recorded as
 * {@code <CHANNEL> <from> <text>}. A connection event is recorded as {@code connected}, {@code
 * lost} or {@code refused}, followed by the member. Log lines are recorded too.
 */
final class TestMember implements AutoCloseable {
  static final long CLUSTER = 0xc1;

  /** The key that members have from the start, unless a test gives them a file of their own. */
  static final String KEY = "0".repeat(63) + "7";

  private static final Path KEY_FILE =
      Path.of("src/test/resources/io/cairn/networkgrpc/shared-key");

  final Events events = new Events();
  final BlockingQueue<Long> receiving = new LinkedBlockingQueue<>();
  final BlockingQueue<Long> gone = new LinkedBlockingQueue<>();
  final GrpcPeerNetwork network;
  final PeerIdentity self;
  private final ThreadLanes lanes = new ThreadLanes(AssertionError::new);
  private InetSocketAddress address =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePorts.next());

  TestMember(long id, long boot) {
    this(new PeerIdentity(CLUSTER, id, 100 + id, boot), options());
  }

  TestMember(PeerIdentity self, PeerNetworkOptions options) {
    this(self, options, null);
  }

  /** Creates a member whose delayed tasks run on {@code scheduler}, if one is given. */
  TestMember(PeerIdentity self, PeerNetworkOptions options, @Nullable Scheduler scheduler) {
    this(self, options, scheduler, TlsProvider.NONE);
  }

  TestMember(
      PeerIdentity self,
      PeerNetworkOptions options,
      @Nullable Scheduler scheduler,
      TlsProvider tls) {
    this(self, options, scheduler, tls, KEY_FILE);
  }

  TestMember(long id, long boot, Path keyFile) {
    this(new PeerIdentity(CLUSTER, id, 100 + id, boot), options(), null, TlsProvider.NONE, keyFile);
  }

  private TestMember(
      PeerIdentity self,
      PeerNetworkOptions options,
      @Nullable Scheduler scheduler,
      TlsProvider tls,
      Path keyFile) {
    this.self = self;
    this.network =
        new GrpcPeerNetwork(
            options,
            scheduler == null ? lanes : scheduler,
            new SystemTime(),
            new SplitMixRng(self.memberId()),
            events,
            (what, cause) -> {
              events.add("exit " + what + ": " + cause);
              return new AssertionError(what, cause);
            },
            Optional.of(tls),
            Optional.empty(),
            keyFile);
    for (Channel channel : Channel.values()) {
      network.receive(channel, (from, message) -> events.add(line(channel, from, message)));
    }
    network.watch(new Watching());
    network.describe(() -> Bytes.utf8("member " + self.memberId()));
  }

  /** Returns options with small queues and a silence timeout of one second. */
  static PeerNetworkOptions options() {
    return new PeerNetworkOptions(List.of(), null, 1 << 20, 1 << 22, 2000, 1000, 256);
  }

  private static String line(Channel channel, long from, Bytes message) {
    String text = message.length() > 64 ? message.length() + " bytes" : message.toUtf8();
    return channel + " " + from + " " + text;
  }

  /** Binds a port and starts the network. */
  TestMember start() throws IOException {
    bind(address);
    network.start(self);
    return this;
  }

  /** Listens on {@code wanted}. */
  void bind(InetSocketAddress wanted) throws IOException {
    address = network.bind(List.of(wanted)).getFirst();
  }

  /** Starts at the address of a former member. */
  TestMember startAt(InetSocketAddress wanted) throws IOException {
    address = wanted;
    return start();
  }

  InetSocketAddress address() {
    return address;
  }

  String url() {
    return "http://127.0.0.1:" + address.getPort();
  }

  /** Gives this member the address of the other one. */
  void reach(TestMember other) {
    network.reach(other.self.memberId(), List.of(other.url()));
  }

  void send(TestMember to, Channel channel, String text) {
    network.send(to.self.memberId(), channel, Bytes.utf8(text));
  }

  /** Connects two members and waits until both are connected. */
  static void connect(TestMember one, TestMember other) throws InterruptedException {
    one.reach(other);
    other.reach(one);
    one.events.awaitPart("peer became active");
    other.events.awaitPart("peer became active");
  }

  @Override
  public void close() {
    network.stop();
    lanes.close();
  }

  private final class Watching implements Watcher {
    @Override
    public void connected(long member, long incarnation, long boot) {
      events.add("connected " + member + " " + incarnation + " " + boot);
    }

    @Override
    public void receiving(long member) {
      receiving.add(member);
    }

    @Override
    public void gone(long member) {
      gone.add(member);
    }

    @Override
    public void lost(long member) {
      events.add("lost " + member);
    }

    @Override
    public void refused(long member, Refusal refusal, String reason) {
      events.add("refused " + member + " " + refusal);
    }
  }
}
