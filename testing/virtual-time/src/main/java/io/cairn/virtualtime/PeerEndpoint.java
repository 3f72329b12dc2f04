// SPDX-License-Identifier: Apache-2.0
package io.cairn.virtualtime;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.network.PeerNetwork;
import io.cairn.spi.store.Bytes;
import java.util.EnumMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What a member registers with a network in memory, before its first connection. Subclasses decide
 * when members connect and how messages travel.
 */
@ThreadSafe
public abstract class PeerEndpoint implements PeerNetwork {
  protected final Map<Channel, Receiver> receivers = new EnumMap<>(Channel.class);
  protected final Set<Long> forgotten = new ConcurrentSkipListSet<>();
  protected @Nullable Responder responder;
  protected @Nullable JoinResponder joinResponder;
  protected @Nullable Watcher watcher;
  protected @Nullable Supplier<Bytes> description;
  protected long self;
  protected long incarnation;
  protected long boot;
  private final Map<Long, String> causes = new ConcurrentHashMap<>();
  private Gate gate = (_, _, _, _) -> null;
  private Supplier<Bytes> evidence = () -> Bytes.EMPTY;

  /** A refusal with its explanation. */
  public record Rejection(Refusal refusal, String reason) {}

  protected final void identify(long member, long itsIncarnation, long itsBoot) {
    self = member;
    incarnation = itsIncarnation;
    boot = itsBoot;
  }

  /** Returns why this member refuses {@code other}, or null if it does not. */
  protected final @Nullable Rejection rejects(PeerEndpoint other) {
    if (forgotten.contains(other.self)) {
      return new Rejection(Refusal.REMOVED, removalOf(other.self));
    }
    String reason = gate.refuses(other.self, other.incarnation, other.boot, other.evidence.get());
    return reason == null ? null : new Rejection(Refusal.UNWELCOME, reason);
  }

  /** The reason with which a removed member is refused. */
  protected final String removalOf(long member) {
    return ("the member has been removed " + causes.getOrDefault(member, "")).strip();
  }

  @Override
  public final void forget(long member, String cause) {
    causes.put(member, cause);
    forget(member);
  }

  @Override
  public void receive(Channel channel, Receiver receiver) {
    receivers.put(channel, receiver);
  }

  @Override
  public void respond(Responder next) {
    responder = next;
  }

  @Override
  public void respondToJoins(JoinResponder next) {
    joinResponder = next;
  }

  @Override
  public void watch(Watcher next) {
    watcher = next;
  }

  @Override
  public void admit(Gate next) {
    gate = next;
  }

  @Override
  public void present(Supplier<Bytes> next) {
    evidence = next;
  }

  @Override
  public void describe(Supplier<Bytes> next) {
    description = next;
  }

  @Override
  public CompletionStage<Bytes> askToJoin(String url, Bytes request, long timeoutNanos) {
    return CompletableFuture.failedStage(
        new UnsupportedOperationException("this peer network does not carry requests to join"));
  }
}
