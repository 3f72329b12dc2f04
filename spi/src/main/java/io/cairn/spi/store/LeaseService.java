// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.store;

import io.cairn.spi.environment.ThreadSafe;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** Leases, which delete their keys when they expire (V6-V10). */
@ThreadSafe
public interface LeaseService {
  /**
   * A lease was granted.
   *
   * @param id its id
   * @param ttlSeconds the granted time to live
   */
  record Granted(ResponseHeader header, long id, long ttlSeconds) {}

  /**
   * A lease was renewed.
   *
   * @param id its id
   * @param ttlSeconds the time to live from now on; 0 if there is no such lease
   */
  record KeptAlive(ResponseHeader header, long id, long ttlSeconds) {}

  /**
   * The time to live of a lease.
   *
   * @param id its id
   * @param ttlSeconds whole seconds left; -1 if there is no such lease
   * @param grantedTtlSeconds the granted time to live; 0 if there is no such lease
   * @param keys the keys attached to it, if requested
   */
  record TimeToLive(
      ResponseHeader header, long id, long ttlSeconds, long grantedTtlSeconds, List<Bytes> keys) {}

  /** The ids of all leases. */
  record Leases(ResponseHeader header, List<Long> ids) {}

  /**
   * Grants a lease.
   *
   * @param id the requested id, 0 for any
   * @param ttlSeconds the requested time to live
   */
  CompletionStage<Granted> grant(Caller caller, long id, long ttlSeconds);

  /** Revokes a lease and deletes its keys. */
  CompletionStage<HeaderResult> revoke(Caller caller, long id);

  /** Renews a lease with a single request, without opening a stream. */
  CompletionStage<KeptAlive> keepAlive(Caller caller, long id);

  /**
   * Opens a stream of renewals. If the caller requires a leader and there is none, opening fails; a
   * caller that {@linkplain Caller.Call#triesOtherMembers tries other members} may await an
   * election. Once the stream is open, renewals wait for a leader instead of failing. The stream is
   * closed only after a long time without a leader.
   *
   * @param end a callback that receives the reason when the stream must close. It is called at
   *     least once, on any thread
   * @throws StoreException if the caller requires a leader and there is none, or the member is a
   *     learner
   */
  Renewals open(Caller caller, Consumer<Reason> end);

  /** A keep-alive stream, on which a client renews leases. */
  @ThreadSafe
  interface Renewals extends AutoCloseable {
    /** Renews a lease. */
    CompletionStage<KeptAlive> keepAlive(long id);

    /** Closes the stream. */
    @Override
    void close();
  }

  /** Returns the remaining time to live of a lease. */
  CompletionStage<TimeToLive> timeToLive(Caller caller, long id, boolean keys);

  /** Lists the leases that this member knows. */
  CompletionStage<Leases> list(Caller caller);
}
