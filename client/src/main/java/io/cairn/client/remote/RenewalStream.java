// SPDX-License-Identifier: Apache-2.0
package io.cairn.client.remote;

import io.cairn.client.remote.Renewer.Renewal;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.FieldReader;
import io.cairn.spi.store.FieldWriter;
import io.cairn.spi.store.LeaseService.KeptAlive;
import io.grpc.CallOptions;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * One call that carries renewals. Responses are matched by lease, because etcd's proxy reorders
 * them.
 *
 * <p>The call ends when a response is overdue. A balancer may have sent it to another member than
 * the probes. etcd's proxy also holds a response back for a third of the TTL, except on a new call.
 */
@OnLane("cairn-client-io")
final class RenewalStream extends Exchange {
  private static final Rpc KEEP_ALIVE =
      Rpc.of("Lease/LeaseKeepAlive", MethodDescriptor.MethodType.BIDI_STREAMING, true);

  private final Renewer renewer;
  private final long silenceNanosMax;
  private final Loop.Timer silence;

  /**
   * When each renewal was sent. One that has timed out stays, or its response would confirm a later
   * one.
   */
  private final SequencedMap<Renewal, Long> unanswered = new LinkedHashMap<>();

  private final Map<Long, Queue<Renewal>> byLease = new HashMap<>();

  RenewalStream(Connection connection, Renewer renewer, long silenceNanosMax) {
    super(connection, KEEP_ALIVE, connection.timeoutNanos());
    this.renewer = renewer;
    this.silenceNanosMax = silenceNanosMax;
    this.silence = connection.loop().newTimer();
  }

  void write(Renewal renewal) {
    Link.Call call = call();
    if (call != null) {
      write(call, renewal);
    }
  }

  private void write(Link.Call call, Renewal renewal) {
    if (renewal.result().isDone()) {
      return;
    }
    unanswered.put(renewal, System.nanoTime());
    byLease.computeIfAbsent(renewal.id(), id -> new ArrayDeque<>(1)).add(renewal);
    call.send(new FieldWriter().number(1, renewal.id()).encoded());
    call.requestResponse();
  }

  @Override
  Link.Call send(Link link, Metadata headers) {
    beginStreaming();
    Link.Call call = link.start(rpc, headers, CallOptions.DEFAULT, this::received, this::closed);
    renewer.pending().forEach(renewal -> write(call, renewal));
    endWhenOverdue(link);
    return call;
  }

  @Override
  boolean hasWaited(long nanos) {
    return waitedNanos() > nanos;
  }

  @Override
  void ended(@Nullable Failure failure) {
    silence.cancel();
    renewer.streamEnded(
        Objects.requireNonNull(failure),
        unanswered.isEmpty() ? null : unanswered.firstEntry().getKey());
  }

  private long waitedNanos() {
    return unanswered.isEmpty() ? 0 : System.nanoTime() - unanswered.firstEntry().getValue();
  }

  private void endWhenOverdue(Link link) {
    silence.set(
        silenceNanosMax - waitedNanos(),
        () -> {
          if (hasWaited(silenceNanosMax)) {
            end(Failure.indefinite(link.endpoint() + " " + Diagnosis.SILENT));
          } else {
            endWhenOverdue(link);
          }
        });
  }

  private void received(FieldReader response) {
    KeptAlive renewed =
        new KeptAlive(response.header(), response.number(2), Math.max(0, response.number(3)));
    Queue<Renewal> ofLease = byLease.get(renewed.id());
    if (ofLease != null) {
      Renewal oldest = ofLease.remove();
      if (ofLease.isEmpty()) {
        byLease.remove(renewed.id());
      }
      unanswered.remove(oldest);
      renewer.confirmed(oldest, renewed);
    }
  }
}
