// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.peer;

import io.cairn.spi.environment.ThreadSafe;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Asks other members about their condition, and keeps the latest status of each. A member that does
 * not respond keeps its former status, if it has one.
 *
 * <p>A poll has one question. A decision that needs responses from after a certain moment uses a
 * new poll.
 */
@ThreadSafe
public final class PeerPoll {
  private static final long SOUNDNESS_NANOS = TimeUnit.SECONDS.toNanos(2);

  /** A member's response, with the poll's clock at the request and at the arrival. */
  public record Status(PeerResponse response, long askedAt, long heardAt) {}

  private final PeerCalls calls;
  private final PeerRequest question;
  private final long timeoutNanos;
  private final LongSupplier clock;
  private final Executor lane;
  private final Map<Long, Status> statuses = new ConcurrentSkipListMap<>();

  /** Creates a poll whose responses have no age. */
  public PeerPoll(PeerCalls calls, PeerRequest question, long timeoutNanos) {
    this(calls, question, timeoutNanos, () -> 0, Runnable::run);
  }

  /** Creates a poll that reads {@code clock} and stores each response on {@code lane}. */
  public PeerPoll(
      PeerCalls calls, PeerRequest question, long timeoutNanos, LongSupplier clock, Executor lane) {
    this.calls = calls;
    this.question = question;
    this.timeoutNanos = timeoutNanos;
    this.clock = clock;
    this.lane = lane;
  }

  /** Asks whether the engines of {@code members} are free of known damage. */
  public static CompletableFuture<PeerPoll> ofSoundness(PeerCalls calls, List<Long> members) {
    return new PeerPoll(calls, new PeerRequest.Soundness(), SOUNDNESS_NANOS).askAll(members);
  }

  /** Completes with this poll when all have responded or timed out. It never fails. */
  public CompletableFuture<PeerPoll> askAll(List<Long> members) {
    return CompletableFuture.allOf(
            members.stream().map(this::ask).toArray(CompletableFuture<?>[]::new))
        .handle((_, _) -> this);
  }

  /** Completes when the member's status has been replaced, and fails if it does not respond. */
  public CompletableFuture<Void> ask(long member) {
    long askedAt = clock.getAsLong();
    return calls
        .ask(member, question, timeoutNanos)
        .thenAcceptAsync(
            said -> statuses.put(member, new Status(said, askedAt, clock.getAsLong())), lane)
        .toCompletableFuture();
  }

  /** Forgets all other members. */
  public void retain(List<Long> members) {
    statuses.keySet().retainAll(members);
  }

  /** The latest status of {@code member}. */
  public Optional<Status> find(long member) {
    return Optional.ofNullable(statuses.get(member));
  }

  /** The latest response of {@code member}, if it is of this kind. */
  public <R extends PeerResponse> Optional<R> find(long member, Class<R> kind) {
    return find(member).map(Status::response).filter(kind::isInstance).map(kind::cast);
  }
}
