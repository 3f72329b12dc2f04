// SPDX-License-Identifier: Apache-2.0
package io.cairn.internal.coordination;

import io.cairn.internal.LateResultListener;
import io.cairn.internal.VerifiedCaller;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.memory.MemoryAccount;
import io.cairn.spi.store.AnswerRoom;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.TxnResult;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The call of a contender or an observer, which makes many requests and may last for days.
 *
 * <p>The store verifies the caller's credentials once, and records the {@link VerifiedCaller} here.
 * The call therefore outlasts its token, as a watch does.
 */
@ThreadSafe
public final class WaitingCall implements LateResultListener {
  private final Caller.Call call;
  private final @Nullable Contender contender;

  // Any thread may write it. All writers have verified the same credentials.
  private volatile @Nullable VerifiedCaller login;

  private WaitingCall(Caller.Call call, @Nullable Contender contender) {
    this.call = call;
    this.contender = contender;
  }

  /** Returns {@code caller} with a call of this class. An observer has no contender. */
  @SuppressWarnings("ReferenceEquality") // A copy of Caller.LOCAL would not have its permissions.
  static Caller wrap(Caller caller, @Nullable Contender contender) {
    return caller == Caller.LOCAL
        ? caller
        : new Caller(
            caller.token(),
            caller.certificateName(),
            caller.requireLeader(),
            caller.viaGateway(),
            new WaitingCall(caller.call(), contender));
  }

  /** Returns null until the caller has been identified. */
  public @Nullable VerifiedCaller login() {
    return login;
  }

  /** Records who the caller is. */
  public void identified(VerifiedCaller verified) {
    login = verified;
  }

  /** The key that the caller must be permitted to write while it waits; null for an observer. */
  public @Nullable Bytes key() {
    return contender == null ? null : contender.key();
  }

  @Override
  public void appliedLate(Object result) {
    if (contender != null && result instanceof TxnResult applied) {
      contender.applied(applied);
    }
  }

  @Override
  public boolean ended() {
    return call.ended();
  }

  @Override
  public boolean isAbandoned() {
    return call.isAbandoned();
  }

  @Override
  public void onEnd(Runnable action) {
    call.onEnd(action);
  }

  @Override
  public AnswerRoom room() {
    return call.room();
  }

  @Override
  public MemoryAccount memory() {
    return call.memory();
  }

  @Override
  public boolean triesOtherMembers() {
    return call.triesOtherMembers();
  }

  @Override
  public String remoteAddress() {
    return call.remoteAddress();
  }

  @Override
  public Executor executor() {
    return call.executor();
  }
}
