// SPDX-License-Identifier: Apache-2.0
package io.cairn.authrbac;

import io.cairn.authrbac.login.LoginOptions.TokenKind;
import io.cairn.authrbac.login.Surroundings;
import io.cairn.conformancetests.auth.AccessFixture;
import io.cairn.spi.auth.Access;
import io.cairn.spi.auth.AccessControl;
import io.cairn.spi.auth.AccessDirectory;
import io.cairn.spi.auth.AccessTable;
import io.cairn.spi.auth.AccessView;
import io.cairn.spi.auth.Identity;
import io.cairn.spi.auth.LoginAuthenticator;
import io.cairn.spi.auth.RoleRecord;
import io.cairn.spi.auth.UserRecord;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.store.AuthRequest;
import io.cairn.spi.store.AuthResult;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.Reason;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Access control with one injected fault. */
record WrongAccess(Flaw flaw) implements AccessFixture {
  /** The faults. Each name starts with the rule that the fault breaks. */
  enum Flaw {
    A1_NUMBERS_USERS_FOR_ITSELF,
    A2_FORGETS_ROLES,
    A2_DOES_NOT_STORE_A_REVOKED_ROLE,
    A3_CHANGES_ITS_VIEWS,
    A4_CHECKS_WHILE_OFF,
    A5_TAKES_INVALID_TOKENS_FOR_NONE,
    A5_FALLS_BACK_TO_THE_CERTIFICATE,
    A5_TAKES_THE_CERTIFICATE_FOR_THE_PASSWORD,
    A6_STORES_NO_REVISION,
    A7_KEEPS_A_PASSWORD_THAT_WAS_EMPTIED,
    A8_REPLICATES_PASSWORDS,
    A9_REMEMBERS_TOKENS,
    A10_TAKES_AN_OPEN_RANGE_FOR_ITS_FIRST_KEY,
    A10_LETS_READERS_WRITE,
    A11_LETS_EVERY_USER_ADMINISTER
  }

  private static final AtomicLong DRAWN = new AtomicLong();

  @Override
  public Pair open() {
    Pair right = Surroundings.pair(new TokenKind.Simple());
    return new Pair(new Control(right.access()), new Logins(right.authenticator()));
  }

  private final class Control implements AccessControl {
    private final AccessControl right;

    Control(AccessControl right) {
      this.right = right;
    }

    @Override
    public boolean isManageable() {
      return right.isManageable();
    }

    @Override
    public void load(StorageView view) {
      right.load(view);
    }

    @Override
    public AuthResult apply(long index, AuthRequest command, List<Mutation> batch) {
      AuthRequest wrong =
          switch (command) {
            case AuthRequest.UserAdd(String name, String hash, boolean noPassword)
                when flaw == Flaw.A1_NUMBERS_USERS_FOR_ITSELF ->
                new AuthRequest.UserAdd(name, hash + DRAWN.incrementAndGet(), noPassword);
            case AuthRequest.UserChangePassword(String name, String hash)
                when flaw == Flaw.A7_KEEPS_A_PASSWORD_THAT_WAS_EMPTIED && hash.isEmpty() ->
                new AuthRequest.UserChangePassword(name, "$2a$04$abc");
            default -> command;
          };
      AuthResult result = right.apply(index, wrong, batch);
      if (flaw == Flaw.A6_STORES_NO_REVISION) {
        batch.removeIf(
            row -> row instanceof Mutation.Put put && put.key().equals(AccessTable.REVISION));
      }
      if (flaw == Flaw.A2_DOES_NOT_STORE_A_REVOKED_ROLE
          && command instanceof AuthRequest.UserRevokeRole) {
        batch.clear();
      }
      if (flaw == Flaw.A2_FORGETS_ROLES) {
        batch.removeIf(row ->
            row instanceof Mutation.Put put
                && AccessTable.kindOf(put.key()) == AccessTable.Kind.ROLE);
      }
      return result;
    }

    @Override
    public AccessView view() {
      AccessDirectory now = (AccessDirectory) right.view();
      return new View(this, now);
    }
  }

  private final class View implements AccessDirectory {
    private final Control control;
    private final AccessDirectory taken;

    View(Control control, AccessDirectory taken) {
      this.control = control;
      this.taken = taken;
    }

    private AccessDirectory right() {
      return flaw == Flaw.A3_CHANGES_ITS_VIEWS ? (AccessDirectory) control.right.view() : taken;
    }

    @Override
    public boolean enabled() {
      return right().enabled();
    }

    @Override
    public long revision() {
      return right().revision();
    }

    @Override
    public @Nullable Reason check(Identity identity, Access access) {
      if (flaw == Flaw.A4_CHECKS_WHILE_OFF && !enabled()) {
        return new Reason.UserEmpty();
      }
      if (flaw == Flaw.A10_LETS_READERS_WRITE && access instanceof Access.Write(KeyRange range)) {
        Reason asReader = right().check(identity, new Access.Read(range));
        return asReader == null ? null : right().check(identity, access);
      }
      if (flaw == Flaw.A11_LETS_EVERY_USER_ADMINISTER && access instanceof Access.Administer) {
        return right().check(identity, new Access.Known());
      }
      boolean isOpen = access instanceof Access.Read(KeyRange range) && range.isOpenEnded();
      return flaw == Flaw.A10_TAKES_AN_OPEN_RANGE_FOR_ITS_FIRST_KEY && isOpen
          ? right()
              .check(
                  identity, new Access.Read(KeyRange.single(((Access.Read) access).range().key())))
          : right().check(identity, access);
    }

    @Override
    public @Nullable UserRecord findUser(String name) {
      return right().findUser(name);
    }

    @Override
    public @Nullable RoleRecord findRole(String name) {
      return right().findRole(name);
    }

    @Override
    public List<String> listUsers() {
      return right().listUsers();
    }

    @Override
    public List<String> listRoles() {
      return right().listRoles();
    }
  }

  private final class Logins implements LoginAuthenticator {
    private final LoginAuthenticator right;
    private final Map<String, Identity> remembered = new ConcurrentHashMap<>();

    Logins(LoginAuthenticator right) {
      this.right = right;
    }

    @Override
    public CompletionStage<Identity> identify(Caller caller, AccessView view) {
      String token = Objects.requireNonNullElse(caller.token(), "");
      Identity known = remembered.get(token);
      if (known != null && flaw == Flaw.A9_REMEMBERS_TOKENS) {
        return CompletableFuture.completedFuture(known);
      }
      CompletionStage<Identity> identity =
          right
              .identify(caller, view)
              .whenComplete((found, failure) -> {
                if (found != null) {
                  remembered.put(token, found);
                }
              });
      String name = caller.certificateName();
      if (flaw == Flaw.A5_FALLS_BACK_TO_THE_CERTIFICATE && name != null) {
        return identity.exceptionally(_ -> new Identity(name, view.revision()));
      }
      return flaw == Flaw.A5_TAKES_INVALID_TOKENS_FOR_NONE
          ? identity.exceptionally(_ -> Identity.ANONYMOUS)
          : identity;
    }

    @Override
    public CompletionStage<Login> login(
        Caller caller, AuthRequest.Authenticate request, AccessDirectory users) {
      if (flaw == Flaw.A5_TAKES_THE_CERTIFICATE_FOR_THE_PASSWORD
          && request.name().equals(caller.certificateName())) {
        return CompletableFuture.completedFuture(new Login.Token("granted"));
      }
      return right
          .login(caller, request, users)
          .thenApply(login ->
              flaw == Flaw.A8_REPLICATES_PASSWORDS
                      && login instanceof Login.Command(String secret, var _)
                  ? new Login.Command(secret, request)
                  : login);
    }

    @Override
    public CompletionStage<String> hash(Caller caller, String password) {
      return right.hash(caller, password);
    }

    @Override
    public long issuedAt(Caller caller) {
      return right.issuedAt(caller);
    }
  }
}
