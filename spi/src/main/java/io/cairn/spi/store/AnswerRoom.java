// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.store;

import io.cairn.spi.environment.ThreadSafe;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Accounts for the memory that one call's response uses. All such accounts share one limit.
 *
 * <p>The account belongs to the transport, which knows when a response has been sent. The store
 * reserves memory from the account while collecting the data of a large response. All reservations
 * end with the call.
 *
 * <p>If memory runs out while a read collects data, the read releases its reservation. It then
 * either waits in a queue ({@link #await}), or returns its result in parts ({@link #awaitTurn},
 * {@link LongRangeResult}). A call that holds memory never waits for more, so there is no deadlock.
 *
 * <p><b>Threads.</b> Any. <b>Blocking.</b> Nothing blocks. <b>Failure.</b> See each method.
 */
@ThreadSafe
public interface AnswerRoom {
  /**
   * An account without a limit. It is meant for in-process callers, which are responsible for the
   * memory of their results.
   */
  AnswerRoom UNBOUNDED =
      new AnswerRoom() {
        @Override
        public boolean take(long bytes) {
          return true;
        }

        @Override
        public boolean takeInLine(long bytes) {
          return true;
        }

        @Override
        public void giveBack(long bytes) {
          // This account does not track reservations, so there is nothing to release.
        }

        @Override
        public CompletionStage<Void> await(long bytesMin) {
          return CompletableFuture.completedStage(null);
        }

        @Override
        public CompletionStage<Void> awaitTurn() {
          return CompletableFuture.completedStage(null);
        }
      };

  /**
   * Reserves additional memory without waiting. Use this method for data that cannot be read again
   * later, such as the result of a write. The call may exceed the shared bound if no other call has
   * a reservation.
   *
   * @return false if there is not enough memory, or the call has ended; nothing is reserved then
   */
  boolean take(long bytes);

  /**
   * Reserves additional memory without waiting. Use this method for data that can be read again
   * later. Calls that are waiting in {@link #await} get memory first. Unlike {@link #take}, this
   * method never exceeds the shared limit.
   *
   * @return false if there is not enough memory; nothing is reserved then
   */
  boolean takeInLine(long bytes);

  /** Releases up to {@code bytes} of the reservation before the call ends. */
  void giveBack(long bytes);

  /** Releases the whole reservation before the call ends. */
  default void giveBackAll() {
    giveBack(Long.MAX_VALUE / 2);
  }

  /**
   * Releases the whole reservation, and waits until at least {@code bytesMin} bytes are available
   * for {@link #takeInLine}. The stage completes on any thread. It fails with {@link
   * Reason.ResponsesExhausted} if {@code bytesMin} could never be granted, if too many calls are
   * waiting, or if the calls that hold memory make no progress. It fails with {@link
   * Reason.CallCanceled} if the call ends first.
   */
  CompletionStage<Void> await(long bytesMin);

  /**
   * Releases the whole reservation and waits until the call may return its result in parts. The
   * call may then hold two parts at a time without a reservation. The stage completes on any
   * thread. It fails with {@link Reason.ResponsesExhausted} if too many calls are already waiting,
   * and with {@link Reason.CallCanceled} if the call ends first.
   */
  CompletionStage<Void> awaitTurn();
}
