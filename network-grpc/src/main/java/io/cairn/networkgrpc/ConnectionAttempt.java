// SPDX-License-Identifier: Apache-2.0
package io.cairn.networkgrpc;

import io.cairn.http2.HeaderField;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.store.Bytes;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One attempt by a {@link Link} to open its gRPC call. Every attempt passes its events to the link,
 * but the link handles only the events of its current attempt. An attempt that is not yet {@link
 * #established} fails if the deadline passes or the host's address changes.
 */
@OnLane("peer-network")
final class ConnectionAttempt implements LinkStream, OutgoingCall.Listener {
  /**
   * The interval between DNS look-ups while a host does not respond. If a look-up takes longer than
   * this interval, the link falls back to the last known addresses.
   */
  static final long LOOK_UP_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /**
   * A host accepts a connection in one round trip, however busy its member is. A tenth of the
   * timeout is two heartbeats by default.
   */
  private static final int WAITS_PER_TIMEOUT = 10;

  private final Link link;
  private final PeerEnvironment environment;
  private final PeerUrl url;

  /** The addresses of the host when the attempt began. */
  private final List<InetSocketAddress> addresses;

  private final InetSocketAddress address;
  private final OutgoingCall call;
  private final Scheduler.Cancellable deadline;
  private boolean isPending = true;

  /**
   * Begins to connect to one of {@code addresses}, which belong to the target's host.
   *
   * @throws IOException if there is no address, or if the URL requires TLS and this member has no
   *     certificate
   */
  ConnectionAttempt(
      Link link,
      PeerEnvironment environment,
      DialSchedule.Target target,
      List<InetSocketAddress> addresses,
      String path,
      Handshake handshake)
      throws IOException {
    if (addresses.isEmpty()) {
      throw new UnknownHostException("no address is known for this name");
    }
    this.link = link;
    this.environment = environment;
    this.url = target.url();
    this.addresses = addresses;
    this.address = target.choose(addresses);
    List<HeaderField> headers =
        List.of(
            PeerMethods.hello(handshake),
            environment.key().presented(),
            PeerMethods.OFFERS_TO_CALL_BACK);
    this.call = environment.dialer().call(url, address, path, headers, this);
    long silenceMillis = environment.options().silenceMillis();
    this.deadline = after(environment.options().firstResponseNanos(url), this::expired);
    reportIfOverdue(silenceMillis / WAITS_PER_TIMEOUT, "no connection", call::isConnecting);
    if (url.isSecure()) {
      // A proxy may accept the connection for a member that it cannot reach.
      reportIfOverdue(silenceMillis, "no handshake", () -> !call.isConnecting());
    }
    if (url.literal() == null) {
      lookUpLater();
    }
  }

  PeerUrl url() {
    return url;
  }

  InetSocketAddress address() {
    return address;
  }

  @Override
  public OutgoingCall call() {
    return call;
  }

  /** Cancels the deadline, because the member's handshake was accepted. */
  void established() {
    isPending = false;
    deadline.cancel();
  }

  @Override
  public void close() {
    isPending = false;
    deadline.cancel();
    call.close();
  }

  private void expired() {
    String reason =
        call.isConnecting() ? "connection timed out: " + address : "the handshake timed out";
    link.unreachable(this, reason);
    link.failed(this, reason, null);
  }

  private void reportIfOverdue(long millis, String missing, BooleanSupplier isMissing) {
    Runnable check =
        () -> {
          if (isMissing.getAsBoolean()) {
            link.overdue(this, missing + " within " + millis + " ms");
          }
        };
    var _ = after(TimeUnit.MILLISECONDS.toNanos(millis), check);
  }

  /**
   * Schedules another DNS look-up, to detect that the host's address has changed. After a pod
   * moves, DNS may return the old address for a while, and packets to that address are dropped.
   * Without another look-up, the attempt would hang until its timeout.
   */
  private void lookUpLater() {
    var _ = after(LOOK_UP_NANOS, () -> environment.names().find(url, LOOK_UP_NANOS, this::compare));
  }

  private void compare(List<InetSocketAddress> found) {
    if (!isPending) {
      return;
    }
    if (found.isEmpty() || found.containsAll(addresses)) {
      lookUpLater();
    } else {
      link.failed(this, "the member's host name resolves to a new address", null);
      link.skipBackoff();
    }
  }

  /** Runs {@code task} after a delay, if the attempt is still pending then. */
  private Scheduler.Cancellable after(long nanos, Runnable task) {
    return environment
        .scheduler()
        .after(
            nanos,
            environment.loop(),
            () -> {
              if (isPending) {
                task.run();
              }
            });
  }

  @Override
  public void onHandshake(List<HeaderField> headers) {
    environment.loop().run(() -> link.onHandshake(this, headers));
  }

  @Override
  public void received(Bytes batch) {
    environment.loop().run(() -> link.onFrame(this, batch));
  }

  @Override
  public void writable() {
    environment.loop().run(() -> link.ready(this));
  }

  @Override
  public void ended(String reason, @Nullable Rejection rejection) {
    link.ended(this, reason, rejection);
  }
}
