// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.auth;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.store.AuthRequest;
import io.cairn.spi.store.AuthResult;
import java.util.List;

/**
 * Users, roles and permissions as replicated state (A1-A4).
 *
 * <p><b>Threads.</b> {@link #load} and {@link #apply} are called on the apply lane. Any thread may
 * call {@link #view}. <b>Failure.</b> {@link #apply} throws {@link
 * io.cairn.spi.store.StoreException} to refuse a command. A refused command changes nothing.
 */
@ThreadSafe
public interface AccessControl {
  /** Access control that is always disabled and refuses all management requests. */
  static AccessControl open() {
    return new OpenAccess();
  }

  /** Whether users and roles can be managed at all. */
  boolean isManageable();

  /** Loads the stored state at startup. */
  void load(StorageView view);

  /** Applies one command, and adds the mutations that must be stored to {@code batch} (A1, A2). */
  AuthResult apply(long index, AuthRequest command, List<Mutation> batch);

  /**
   * The heap memory that the current users and roles occupy. The member reserves this much memory
   * for them.
   */
  default long heapBytes() {
    return 0;
  }

  /**
   * Reserves memory for a command before this member proposes it. Any thread may call this. {@link
   * #apply} must not enforce memory limits, because they differ between members (A1).
   *
   * @return an action that releases the reservation; it is run once, when the proposal has
   *     completed
   * @throws io.cairn.spi.store.StoreException if this command would make the state too large
   */
  default Runnable admit(AuthRequest command) {
    return () -> {};
  }

  /** Returns the access control state as of the last applied command. */
  AccessView view();
}
