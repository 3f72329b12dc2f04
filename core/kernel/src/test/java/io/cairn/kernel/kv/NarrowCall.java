// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.kv;

import io.cairn.spi.store.AnswerRoom;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** A call with little memory for its response. The test controls how long the call waits. */
final class NarrowCall implements Caller.Call, AnswerRoom {
  final CompletableFuture<Void> line = new CompletableFuture<>();
  final CompletableFuture<Void> turn = new CompletableFuture<>();
  private final List<Runnable> ends = new ArrayList<>();
  long roomBytes;
  boolean over;
  @Nullable Error error;
  long taken;
  long most;
  long awaited;
  boolean turnAwaited;

  NarrowCall(long roomBytes) {
    this.roomBytes = roomBytes;
  }

  /** Returns a call whose wait for memory fails, but which gets its turn immediately. */
  static NarrowCall withoutLine(long roomBytes) {
    NarrowCall call = new NarrowCall(roomBytes);
    call.line.completeExceptionally(new StoreException(new Reason.ResponsesExhausted()));
    call.turn.complete(null);
    return call;
  }

  Caller caller() {
    return new Caller(null, null, false, false, this);
  }

  @Override
  public boolean ended() {
    if (error != null) {
      throw error;
    }
    return over;
  }

  @Override
  public void onEnd(Runnable action) {
    ends.add(action);
  }

  /** Ends the call, as when the client disconnects. */
  void end() {
    over = true;
    ends.forEach(Runnable::run);
  }

  @Override
  public AnswerRoom room() {
    return this;
  }

  @Override
  public boolean take(long bytes) {
    if (taken + bytes > roomBytes) {
      return false;
    }
    taken += bytes;
    most = Math.max(most, taken);
    return true;
  }

  @Override
  public boolean takeInLine(long bytes) {
    return take(bytes);
  }

  @Override
  public void giveBack(long bytes) {
    taken -= bytes;
  }

  @Override
  public CompletionStage<Void> await(long bytesMin) {
    awaited = bytesMin;
    taken = 0;
    return line;
  }

  @Override
  public CompletionStage<Void> awaitTurn() {
    turnAwaited = true;
    taken = 0;
    return turn;
  }
}
