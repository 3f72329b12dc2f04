// SPDX-License-Identifier: Apache-2.0
package io.cairn.networkgrpc;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.http2.HeaderField;
import io.cairn.http2.PeerHttpEndpoints;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.ProcessExit;
import io.cairn.spi.environment.Rng;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.environment.TimeSource;
import io.cairn.spi.metrics.MetricSink;
import io.cairn.spi.metrics.MetricSource;
import io.cairn.spi.network.MemberNetwork;
import io.cairn.spi.network.UnknownCallers;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.tls.ListenAddress;
import io.cairn.spi.tls.ListenAddress.Security;
import io.cairn.spi.tls.TlsProvider;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The peer network of a server: gRPC over HTTP/2 on the peer URLs.
 *
 * <p><b>Lifecycle.</b> Construction starts nothing. {@link #bind} opens the listening sockets while
 * the rest of the server starts. At that stage, remote callers are told that the member is
 * starting. {@link #ask} works before the network has started, because a joining member needs that
 * method to learn its own id. Call {@link #start} once the id is known, the state is recovered, and
 * the receivers, responder, watcher, gate and description are registered. The network then accepts
 * connections from members, and connects to the members passed to {@link #reach}. {@code reach} may
 * be called before or after the start. {@link #stop} sends any data that can be sent without
 * waiting, and closes everything; the network cannot be started again.
 *
 * <p><b>Threads.</b> All methods may be called by any thread; callbacks and the completions of
 * returned stages run on the network's own lane and must return quickly. Only {@code bind} and
 * {@code stop} block; they must not be called on that lane.
 *
 * <p><b>Failure.</b> Stages fail with an {@link IOException} if there is no connection, the member
 * could not respond or too many requests are pending. They fail with an {@link
 * IllegalArgumentException} if a URL cannot be used, and with a {@link
 * java.util.concurrent.TimeoutException} if the response did not arrive in time.
 */
@Singleton
@ThreadSafe
public final class GrpcPeerNetwork implements MemberNetwork, UnknownCallers, MetricSource {
  private static final int INQUIRIES_MAX = 64;
  static final String KEY_FILE = "member/PEER-KEY";

  private final PeerNetworkOptions options;
  private final Scheduler scheduler;
  private final TimeSource time;
  private final Rng rng;
  private final EventLog log;
  private final ProcessExit exit;
  private final PeerTls tls;
  private final ClusterKey key;
  private final @Nullable PeerHttpEndpoints pages;
  private final Callbacks callbacks = new Callbacks();
  private final PeerTable table = new PeerTable();
  private final AtomicInteger inquiries = new AtomicInteger();

  // All fields below are guarded by this.
  private final Map<Long, List<String>> reachedBeforeStart = new TreeMap<>();
  private @Nullable NetworkLoop loop;
  private @Nullable NameLookup names;
  private @Nullable PeerProbes probes;
  private @Nullable PeerListener listener;
  private @Nullable PeerEnvironment started;
  private boolean isStopped;

  /**
   * Creates a network that is neither bound nor started. {@code keyFile} keeps the cluster's key.
   */
  GrpcPeerNetwork(
      PeerNetworkOptions options,
      Scheduler scheduler,
      TimeSource time,
      Rng rng,
      EventLog log,
      ProcessExit exit,
      Optional<TlsProvider> tls,
      Optional<PeerHttpEndpoints> pages,
      @Nullable Path keyFile) {
    this.key = new ClusterKey(keyFile, scheduler, time, log);
    this.pages = pages.orElse(null);
    this.options = options;
    this.scheduler = scheduler;
    this.time = time;
    this.rng = rng;
    this.log = log;
    this.exit = exit;
    this.tls = new PeerTls(tls.orElse(TlsProvider.NONE));
  }

  /**
   * Listens on {@code addresses} in plain text. This may be called only once.
   *
   * @return the addresses bound, with the assigned ports where port 0 was requested
   * @throws IOException naming the address that cannot be bound. In that case no address is bound
   */
  public List<InetSocketAddress> bind(List<InetSocketAddress> addresses) throws IOException {
    return bindSecured(
        addresses.stream().map(address -> new ListenAddress(address, Security.PLAIN)).toList());
  }

  @Override
  public List<InetSocketAddress> bindSecured(List<ListenAddress> addresses) throws IOException {
    PeerListener opened;
    synchronized (this) {
      if (listener != null) {
        throw new IllegalStateException("the peer network is already bound");
      }
      opened = new PeerListener(requireLoop(), options, tls, callbacks, pages, log);
      listener = opened;
      if (started != null) {
        opened.accept(new Acceptor(started, table));
      }
    }
    return opened.bind(addresses);
  }

  @Override
  public void expectCertificatesFor(String name) {
    tls.expect(name);
  }

  @Override
  public void start(long clusterId, long memberId, long incarnation, long boot) {
    start(new PeerIdentity(clusterId, memberId, incarnation, boot));
  }

  /**
   * Starts accepting connections from other members and connecting to them. This member identifies
   * itself as {@code self}.
   */
  public void start(PeerIdentity self) {
    synchronized (this) {
      if (started != null) {
        throw new IllegalStateException("the peer network is already started");
      }
      key.load();
      NetworkLoop running = requireLoop();
      PeerEnvironment environment =
          new PeerEnvironment(
              self,
              options,
              running,
              new Dialer(running, options, tls),
              namesOn(running),
              probesOn(running),
              callbacks,
              key,
              scheduler,
              time,
              rng.split("peer-network"),
              log);
      started = environment;
      reachedBeforeStart.forEach(this::reach);
      reachedBeforeStart.clear();
      if (listener != null) {
        listener.accept(new Acceptor(environment, table));
      }
    }
  }

  private NameLookup namesOn(NetworkLoop running) {
    NameLookup made = names;
    if (made == null) {
      made = new NameLookup(scheduler, running);
      names = made;
    }
    return made;
  }

  private PeerProbes probesOn(NetworkLoop running) {
    if (probes == null) {
      probes = new PeerProbes(new Dialer(running, options, tls), scheduler);
    }
    return probes;
  }

  private NetworkLoop requireLoop() {
    if (isStopped) {
      throw new IllegalStateException("the peer network has been stopped");
    }
    NetworkLoop running = loop;
    if (running == null) {
      running = new NetworkLoop(exit);
      loop = running;
    }
    return running;
  }

  @Override
  public void stop() {
    NetworkLoop running;
    PeerListener listening;
    synchronized (this) {
      if (isStopped) {
        return;
      }
      isStopped = true;
      running = loop;
      listening = listener;
    }
    if (running == null) {
      return;
    }
    CompletableFuture<Void> closed = new CompletableFuture<>();
    running.execute(() -> {
      for (Peer peer : table.all()) {
        peer.close(null, "the member is stopping");
      }
      // Complete the future in a separate task, so that the links' pending writes run first.
      running.execute(() -> closed.complete(null));
    });
    closed.join();
    // Close the connections gracefully. Closing a socket with unread input would reset the
    // connection, and the other member would lose the last frames.
    running.drain();
    if (listening != null) {
      listening.stop();
    }
    running.stop();
    key.awaitSaved();
  }

  @Override
  public void collect(MetricSink sink) {
    PeerEnvironment environment;
    synchronized (this) {
      environment = started;
    }
    if (environment != null) {
      PeerMetrics.collect(sink, environment.self().memberId(), table.all());
    }
  }

  @Override
  public void reach(long member, List<String> urls) {
    PeerEnvironment environment;
    synchronized (this) {
      environment = started;
      if (environment == null) {
        reachedBeforeStart.put(member, List.copyOf(urls));
        return;
      }
    }
    if (member == environment.self().memberId()) {
      return; // A caller may pass all members, including this one.
    }
    Peer peer = table.know(member, environment);
    List<String> addresses = List.copyOf(urls);
    environment.loop().execute(() -> peer.reach(addresses));
  }

  @Override
  public void forget(long member) {
    forget(member, "");
  }

  @Override
  public void forget(long member, String cause) {
    String text = "the member %x has been permanently removed %s".formatted(member, cause);
    Rejection removed = new Rejection(Refusal.REMOVED, text.strip());
    Peer peer = table.forget(member, removed);
    PeerEnvironment environment;
    synchronized (this) {
      environment = started;
      reachedBeforeStart.remove(member);
    }
    if (peer != null && environment != null) {
      environment.loop().execute(() -> peer.close(removed, removed.text()));
    }
  }

  @Override
  public long connectedNanos(long member) {
    Peer peer = table.find(member);
    return peer == null ? DISCONNECTED : peer.connectedNanos();
  }

  @Override
  public void send(long member, Channel channel, Bytes message) {
    Peer peer = table.find(member);
    if (peer == null) {
      return;
    }
    if (message.length() > options.messageBytesMax()) {
      log.error(
          "dropped a message to a peer because it is too large",
          field("remote-peer-id", Long.toHexString(member)),
          field("channel", channel.name()),
          field("bytes", message.length()),
          field("bytes-max", options.messageBytesMax()));
      return;
    }
    peer.send(channel, message);
  }

  @Override
  public CompletionStage<Bytes> request(long member, Bytes request, long timeoutNanos) {
    Peer peer = table.find(member);
    if (peer == null) {
      return CompletableFuture.failedStage(
          new IOException("member " + Long.toHexString(member) + " is not known"));
    }
    if (request.length() > options.messageBytesMax()) {
      return CompletableFuture.failedStage(
          new IOException("a request of " + request.length() + " bytes is too large"));
    }
    CompletableFuture<Bytes> response = new CompletableFuture<>();
    peer.request(request, timeoutNanos, response);
    return response.minimalCompletionStage();
  }

  @Override
  public void receive(Channel channel, Receiver receiver) {
    callbacks.receive(channel, receiver);
  }

  @Override
  public void respond(Responder responder) {
    callbacks.responder = responder;
  }

  @Override
  public void present(Supplier<Bytes> evidence) {
    callbacks.evidence = evidence;
  }

  @Override
  public void watch(Watcher watcher) {
    callbacks.watcher = watcher;
  }

  @Override
  public void admit(Gate gate) {
    callbacks.gate = gate;
  }

  @Override
  public void listen(Listener listener) {
    callbacks.unknownCallers = listener;
  }

  @Override
  public void describe(Supplier<Bytes> description) {
    callbacks.description = description;
  }

  @Override
  public void describeUntilStart(Bytes description) {
    callbacks.descriptionUntilStart = description;
  }

  @Override
  public void respondToJoins(JoinResponder responder) {
    callbacks.joinResponder = responder;
  }

  @Override
  public CompletionStage<Bytes> ask(String url, long timeoutNanos) {
    return probe(url, PeerMethods.DESCRIBE, List.of(), timeoutNanos);
  }

  @Override
  public CompletionStage<Bytes> askToJoin(String url, Bytes request, long timeoutNanos) {
    return probe(url, PeerMethods.JOIN, List.of(JoinCall.header(request)), timeoutNanos);
  }

  private CompletionStage<Bytes> probe(
      String url, String path, List<HeaderField> headers, long timeoutNanos) {
    NetworkLoop running;
    NameLookup lookup;
    PeerProbes sender;
    synchronized (this) {
      if (isStopped) {
        // During shutdown, the network stops first. Tasks that are still running on lanes may
        // therefore call this method afterwards.
        return CompletableFuture.failedStage(new IOException("the peer network has been stopped"));
      }
      running = requireLoop();
      lookup = namesOn(running);
      sender = probesOn(running);
    }
    PeerUrl address;
    try {
      address = PeerUrl.parse(url);
      if (address.isSecure()) {
        var _ = tls.outgoing(); // Read the TLS files on this thread, not on the loop.
      }
    } catch (IllegalArgumentException | IOException e) {
      return CompletableFuture.failedStage(e);
    }
    if (inquiries.incrementAndGet() > INQUIRIES_MAX) {
      inquiries.decrementAndGet();
      return CompletableFuture.failedStage(
          new IOException("the limit of " + INQUIRIES_MAX + " inquiries in flight is reached"));
    }
    CompletableFuture<PeerProbe.Response> response = new CompletableFuture<>();
    var _ = response.whenComplete((result, failure) -> inquiries.decrementAndGet());
    var request = new PeerProbes.Request(address, path, headers);
    running.execute(() ->
        lookup.find(
            address, timeoutNanos, found -> sender.send(request, found, timeoutNanos, response)));
    return response.minimalCompletionStage().thenApply(PeerProbe.Response::message);
  }
}
