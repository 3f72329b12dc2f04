// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.store;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.memory.MemoryAccount;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The caller of a request: its credentials and its requirements for the call.
 *
 * @param token the token that came with the request, without a leading {@code Bearer }, or null
 * @param certificateName the common name of the verified client certificate, or null
 * @param requireLeader whether the request must fail if this member has no known leader
 * @param viaGateway whether the request came through the JSON gateway, which presents no
 *     certificate
 * @param call the call that carries the request. The store uses it to cancel work when the call is
 *     over, and to account for the response's memory
 */
public record Caller(
    @Nullable String token,
    @Nullable String certificateName,
    boolean requireLeader,
    boolean viaGateway,
    Call call) {

  /** A call that is never cancelled, and whose response may have any size. */
  @ThreadSafe
  public interface Endless extends Call {
    @Override
    default boolean ended() {
      return false;
    }

    @Override
    default void onEnd(Runnable action) {
      // The call never ends, so the action never runs.
    }

    @Override
    default AnswerRoom room() {
      return AnswerRoom.UNBOUNDED;
    }
  }

  /** The state of a call, and the memory account of its response. */
  @ThreadSafe
  public interface Call {
    /** A call that is never cancelled. */
    Call ENDLESS = new Endless() {};

    /** Whether the caller has disconnected or cancelled, or its deadline has passed. */
    boolean ended();

    /**
     * Whether the client may have stopped waiting, and so may since have written newer values. The
     * store then sends no write of this call to the log; a clean-up needs a call of its own. A call
     * can be abandoned before it has ended: an HTTP client that has closed its side of the
     * connection may still read the response.
     */
    default boolean isAbandoned() {
      return ended();
    }

    /**
     * Runs {@code action} exactly once, when the call ends for any reason. If the call has already
     * ended, the action runs immediately. The action must be short; it runs on any thread.
     */
    void onEnd(Runnable action);

    /** The memory account of the call's response, which is released when the call ends. */
    AnswerRoom room();

    /**
     * The account that is charged when the store holds memory for the caller, for example for
     * watchers.
     */
    default MemoryAccount memory() {
      return MemoryAccount.UNLIMITED;
    }

    /**
     * Whether the client repeats this call at another member by itself. A member that cannot serve
     * then refuses a request with {@link Reason.DeadlineExceeded}, and a renewal or a watch stream
     * that can resume with {@link Refusal#UNAVAILABLE}. Other calls wait for the member until the
     * request timeout. The member asks again while a call waits, so a transport can pace the
     * refusals. A call that makes several writes must return false.
     */
    default boolean triesOtherMembers() {
      return false;
    }

    /** The address of the client, such as {@code 10.0.0.7:41234}; empty if it has none. */
    default String remoteAddress() {
      return "";
    }

    /**
     * Returns the executor on which a read resumes after waiting for other members. A typical
     * executor is the connection's event loop. Tasks are short and do not block. The executor may
     * drop them once the call has ended. By default the store continues on one of its own lanes,
     * which delays writes on that lane.
     */
    default Executor executor() {
      return Runnable::run;
    }
  }

  /** Returns a description that omits the token. */
  @Override
  public String toString() {
    return "Caller[certificateName=" + certificateName + ", hasToken=" + (token != null) + "]";
  }

  /**
   * The process itself, which needs no credentials and bypasses access control. It is recognized by
   * object identity, so that no external caller can impersonate it.
   */
  public static final Caller LOCAL = new Caller(null, null, false, false, Call.ENDLESS);
}
