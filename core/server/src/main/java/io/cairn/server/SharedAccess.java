// SPDX-License-Identifier: Apache-2.0
package io.cairn.server;

import io.cairn.spi.auth.Access;
import io.cairn.spi.auth.AccessControl;
import io.cairn.spi.auth.AccessDirectory;
import io.cairn.spi.auth.AccessView;
import io.cairn.spi.auth.Authenticator;
import io.cairn.spi.auth.Identity;
import io.cairn.spi.auth.RoleRecord;
import io.cairn.spi.auth.UserRecord;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.store.AuthRequest;
import io.cairn.spi.store.AuthResult;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.Refusal;
import io.cairn.spi.store.StoreException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The access control as other plugins get it. It refuses everybody until the member serves, because
 * a member that has not replayed its log takes authentication for disabled, and old tokens for
 * valid.
 */
@ThreadSafe
final class SharedAccess implements Authenticator {
  private static final Reason STARTING =
      new Reason.Refused(Refusal.UNAVAILABLE, "the member is starting");
  private static final AccessView CLOSED = new Closed();

  // Written once, before clients are served, and read by the threads of plugins.
  private volatile @Nullable Authenticator store;

  /** Lets plugins identify callers as the store does. */
  void open(Authenticator ofStore) {
    store = ofStore;
  }

  @Override
  public CompletionStage<Identity> identify(Caller caller, AccessView view) {
    Authenticator ofStore = store;
    return ofStore == null || view instanceof Closed
        ? CompletableFuture.failedFuture(new StoreException(STARTING))
        : ofStore.identify(caller, view);
  }

  /** Returns {@code control} for reading only. */
  AccessControl readOnly(AccessControl control) {
    return new AccessControl() {
      @Override
      public boolean isManageable() {
        return control.isManageable();
      }

      @Override
      public AccessView view() {
        return store == null ? CLOSED : control.view();
      }

      @Override
      public void load(StorageView view) {
        throw new IllegalStateException("only the store loads the access control");
      }

      @Override
      public AuthResult apply(long index, AuthRequest command, List<Mutation> batch) {
        throw new IllegalStateException("change users and roles through StoreService.auth()");
      }
    };
  }

  private record Closed() implements AccessDirectory {
    @Override
    public boolean enabled() {
      return true;
    }

    @Override
    public long revision() {
      return 1;
    }

    @Override
    public Reason check(Identity identity, Access access) {
      return STARTING;
    }

    @Override
    public @Nullable UserRecord findUser(String name) {
      return null;
    }

    @Override
    public @Nullable RoleRecord findRole(String name) {
      return null;
    }

    @Override
    public List<String> listUsers() {
      return List.of();
    }

    @Override
    public List<String> listRoles() {
      return List.of();
    }
  }
}
