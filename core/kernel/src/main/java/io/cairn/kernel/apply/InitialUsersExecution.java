// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.apply;

import io.cairn.kernel.command.Command;
import io.cairn.spi.auth.AccessControl;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.storage.Cursor;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.storage.Table;
import io.cairn.spi.store.AuthRequest;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import java.util.ArrayList;
import java.util.List;
import java.util.NoSuchElementException;

/**
 * Executes {@link Command.InitialUsers} atomically, although access control takes one change at a
 * time.
 */
@OnLane("apply")
final class InitialUsersExecution {
  private InitialUsersExecution() {}

  /**
   * Returns the rows to store.
   *
   * @throws StoreException if the command is refused, in which case nothing has changed
   */
  static List<Mutation> run(Command.InitialUsers command, AccessControl access, long index) {
    if (!Command.InitialUsers.appliesTo(access.view())) {
      throw new StoreException(new Reason.UserExists());
    }
    List<Mutation> all = new ArrayList<>();
    try {
      for (AuthRequest change : command.changes()) {
        List<Mutation> rows = new ArrayList<>();
        var _ = access.apply(index, change, rows);
        ReplicatedState.supersede(all, rows);
      }
    } catch (StoreException refusal) {
      access.load(new NoRows()); // This undoes the earlier changes, because the state was empty.
      throw refusal;
    }
    return all;
  }

  private static final class NoRows implements StorageView, Cursor {
    @Override
    public void get(Table table, List<Bytes> keys, StorageView.Found found) {}

    @Override
    public Cursor scan(Table table, Bytes from, Bytes to) {
      return this;
    }

    @Override
    public Cursor scanReverse(Table table, Bytes from, Bytes to) {
      return this;
    }

    @Override
    public boolean next() {
      return false;
    }

    @Override
    public Bytes key() {
      throw new NoSuchElementException();
    }

    @Override
    public Bytes value() {
      throw new NoSuchElementException();
    }

    @Override
    public void close() {}
  }
}
