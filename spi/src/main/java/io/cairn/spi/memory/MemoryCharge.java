// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.memory;

import io.cairn.spi.environment.ThreadSafe;

/**
 * Accounts for the memory of one object that is held on behalf of a client. The charge is part of
 * the client's {@link MemoryAccount}.
 *
 * <p>Use {@link #tryAdd} or {@link #trySet} before an allocation if the caller can handle a
 * refusal. Use {@link #add} or {@link #set} for memory that is already allocated, and to release
 * memory. {@code add} and {@code set} always succeed, but they may cause this connection or another
 * to be evicted.
 *
 * <p>The age of a charge is the time since its size was last zero.
 *
 * <p><b>Threads.</b> Any. <b>Blocking.</b> Never.
 */
@ThreadSafe
public final class MemoryCharge implements AutoCloseable {
  private final MemoryAccount account;
  final boolean isLasting;

  // These fields are guarded by the account's lock.
  long bytes;
  long startNanos;

  MemoryCharge(MemoryAccount account, boolean isLasting) {
    this.account = account;
    this.isLasting = isLasting;
  }

  /** Adds {@code count} bytes, or returns false if the memory is refused. */
  public boolean tryAdd(long count) {
    return account.adjust(this, count, true, true);
  }

  /** Sets the size to {@code count} bytes, or returns false if the memory is refused. */
  public boolean trySet(long count) {
    return account.adjust(this, count, false, true);
  }

  /** Adds {@code count} bytes. A negative count releases bytes, but no more than are charged. */
  public void add(long count) {
    var unused = account.adjust(this, count, true, false);
  }

  /** Sets the size to {@code count} bytes. */
  public void set(long count) {
    var unused = account.adjust(this, count, false, false);
  }

  /** Releases all bytes. The charge may be used again. */
  @Override
  public void close() {
    set(0);
  }
}
