// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.access;

import io.cairn.internal.AccountLogin;
import io.cairn.kernel.cluster.FeatureGate;
import io.cairn.kernel.cluster.Membership;
import io.cairn.kernel.command.Command;
import io.cairn.kernel.command.FeatureLevel;
import io.cairn.kernel.command.VersionLabels;
import io.cairn.kernel.request.Permissions;
import io.cairn.kernel.request.ServiceContext;
import io.cairn.kernel.request.StoreFutures;
import io.cairn.spi.auth.AccessControl;
import io.cairn.spi.auth.AccessDirectory;
import io.cairn.spi.auth.Authenticator;
import io.cairn.spi.auth.Identity;
import io.cairn.spi.auth.LoginAuthenticator;
import io.cairn.spi.auth.LoginAuthenticator.Login;
import io.cairn.spi.auth.RoleRecord;
import io.cairn.spi.auth.UserRecord;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.AuthRequest;
import io.cairn.spi.store.AuthRequest.Permission;
import io.cairn.spi.store.AuthResult;
import io.cairn.spi.store.AuthService;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.Member;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.Refusal;
import io.cairn.spi.store.ResponseHeader;
import io.cairn.spi.store.StoreException;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The service that manages users, roles and permissions.
 *
 * <p>Changes go through the log, with hashes in place of passwords. Queries are served from the
 * local state after a read barrier.
 */
@ThreadSafe
public final class AuthFacade implements AuthService {
  /**
   * The label of a member that has an issuer or a login plugin. While any member announces it,
   * authentication stays enabled, because that member would otherwise serve everybody.
   */
  public static final String NEEDS_LOGINS = "needs-logins";

  /** The role whose users may do everything. */
  private static final String ROOT = "root";

  private final ServiceContext context;
  private final FeatureGate features;
  private final AccessControl access;
  private final Authenticator authenticator;
  private final AuthLog log;
  private final LoginQueue loginQueue;

  /** Creates the auth service. */
  public AuthFacade(
      ServiceContext context,
      FeatureGate features,
      AccessControl access,
      Authenticator authenticator) {
    this.context = context;
    this.features = features;
    this.access = access;
    this.authenticator = authenticator;
    this.log = new AuthLog(context.log());
    // The login queue gets 1/512 of the heap. The budget of leases is a quarter of the heap, so
    // divide that budget by 128.
    this.loginQueue = new LoginQueue(context.options().memory().leaseBytes() / 128);
  }

  @Override
  public CompletableFuture<AuthResult> execute(Caller caller, AuthRequest request) {
    // A client that has a needless password logs in before it reopens a stream. A stale response
    // grants nothing, because each request is checked again.
    if (request instanceof AuthRequest.Authenticate
        && !isEnabled()
        && !context.memberStatus().availability().isServing()) {
      return StoreFutures.refused(new Reason.AuthNotEnabled());
    }
    Reason refusal =
        request instanceof AuthRequest.Authenticate
            ? context.memberStatus().rejectionOfRead(caller)
            : context.memberStatus().rejectionFor(caller);
    if (refusal != null) {
      return StoreFutures.refused(refusal);
    }
    if (!(access.view() instanceof AccessDirectory)
        || !(authenticator instanceof LoginAuthenticator logins)) {
      return withoutUsers(request);
    }
    if (!AuthNames.areUnicode(request)) {
      return StoreFutures.refused(
          request instanceof AuthRequest.Authenticate
              ? new Reason.AuthenticationFailed()
              : new Reason.InvalidAuthManagement());
    }
    return switch (request) {
      case AuthRequest.Status _ ->
          read(caller, (identity, users) -> null, (users, header) -> status(users, header));
      case AuthRequest.Authenticate login ->
          StoreFutures.then(context.barrier().pass(caller), state -> login(caller, login, logins));
      case AuthRequest.UserGet(String name) ->
          read(
              caller,
              (identity, users) -> identity.user().equals(name) ? null : rejection(identity, users),
              (users, header) -> new AuthResult.Names(header, requireUser(users, name).roles()));
      case AuthRequest.RoleGet(String name) ->
          read(
              caller,
              (identity, users) -> holds(identity, name, users) ? null : rejection(identity, users),
              (users, header) -> new AuthResult.Permissions(header, permissions(users, name)));
      case AuthRequest.UserList _ ->
          read(
              caller,
              AuthFacade::rejection,
              (users, header) -> new AuthResult.Names(header, users.listUsers()));
      case AuthRequest.RoleList _ ->
          read(
              caller,
              AuthFacade::rejection,
              (users, header) -> new AuthResult.Names(header, users.listRoles()));
      case AuthRequest.UserAdd add ->
          add.noPassword()
              ? change(caller, new AuthRequest.UserAdd(add.name(), "", true))
              : hashed(
                  caller,
                  logins,
                  add.password(),
                  hash -> new AuthRequest.UserAdd(add.name(), hash, false));
      case AuthRequest.UserChangePassword(String name, String password) ->
          password.isEmpty()
              ? change(caller, request)
              : hashed(
                  caller, logins, password, hash -> new AuthRequest.UserChangePassword(name, hash));
      case AuthRequest.Enable _,
          AuthRequest.Disable _,
          AuthRequest.UserDelete _,
          AuthRequest.UserGrantRole _,
          AuthRequest.UserRevokeRole _,
          AuthRequest.RoleAdd _,
          AuthRequest.RoleDelete _,
          AuthRequest.RoleGrantPermission _,
          AuthRequest.RoleRevokePermission _ ->
          change(caller, request);
    };
  }

  /**
   * Checks the caller's credentials. The check can fail because authentication was just disabled
   * and this member has not applied that change yet. So a failed check is repeated after a read
   * barrier.
   */
  @Override
  public CompletableFuture<?> authorizeLargeRequest(Caller caller) {
    Supplier<CompletableFuture<Identity>> check =
        () -> context.callers().known(caller, CompletableFuture::completedFuture);
    return check
        .get()
        .exceptionallyCompose(
            _ -> StoreFutures.then(context.barrier().pass(caller), _ -> check.get()));
  }

  /**
   * Authorizes a setting change without contacting a majority. Operators must be able to raise the
   * log level even when the cluster has lost its quorum.
   */
  @Override
  public CompletableFuture<AuthResult> authorizeSetting(
      Caller caller, String setting, String value) {
    return context
        .callers()
        .administer(caller, _ -> CompletableFuture.completedFuture(new AuthResult.Done(header())));
  }

  /**
   * Gives the store its first users, unless it has ever had a user or role. Call this method after
   * the member has published its attributes, and before it serves clients.
   *
   * @param changes the requests, with passwords; called only if they are needed, and must not block
   * @return completes when this member has applied the first users, whichever member proposed them
   */
  public CompletableFuture<Void> initialize(Supplier<List<AuthRequest>> changes) {
    return authenticator instanceof LoginAuthenticator logins && access.isManageable()
        ? new UserBootstrap(context, features, logins, changes).run()
        : StoreFutures.refused(new Reason.NotBuiltIn("access control"));
  }

  /** Whether authentication is enabled in the state that this member has applied. */
  public boolean isEnabled() {
    return access.view().enabled();
  }

  /** Responds to a request in a distribution that has no access control. */
  private CompletableFuture<AuthResult> withoutUsers(AuthRequest request) {
    return switch (request) {
      case AuthRequest.Status _ ->
          CompletableFuture.completedFuture(
              new AuthResult.Status(header(), false, access.view().revision()));
      case AuthRequest.Authenticate _ -> StoreFutures.refused(new Reason.AuthNotEnabled());
      default -> StoreFutures.refused(new Reason.NotBuiltIn("access control"));
    };
  }

  // Queries.

  /**
   * A permission check for a query. It returns the reason for a refusal, or null if the query is
   * allowed.
   */
  private interface Check {
    @Nullable Reason of(Identity identity, AccessDirectory users);
  }

  private interface Responder {
    AuthResult of(AccessDirectory users, ResponseHeader header);
  }

  private CompletableFuture<AuthResult> read(Caller caller, Check check, Responder responder) {
    return StoreFutures.then(
        context.barrier().pass(caller),
        state ->
            context
                .callers()
                .identify(
                    caller,
                    identity -> {
                      AccessDirectory users = users();
                      Reason refusal = users.enabled() ? check.of(identity, users) : null;
                      return refusal != null
                          ? StoreFutures.refused(refusal)
                          : CompletableFuture.completedFuture(responder.of(users, header()));
                    }));
  }

  private static @Nullable Reason rejection(Identity identity, AccessDirectory users) {
    return Permissions.rejectionToAdminister(users, identity);
  }

  private static AuthResult status(AccessDirectory users, ResponseHeader header) {
    return new AuthResult.Status(header, users.enabled(), users.revision());
  }

  private static boolean holds(Identity identity, String role, AccessDirectory users) {
    if (identity.roles().contains(role)) {
      return true;
    }
    UserRecord user = users.findUser(identity.user());
    return user != null && user.roles().contains(role);
  }

  private static UserRecord requireUser(AccessDirectory users, String name) {
    UserRecord user = users.findUser(name);
    if (user == null) {
      throw new StoreException(new Reason.UserNotFound());
    }
    return user;
  }

  private static List<Permission> permissions(AccessDirectory users, String name) {
    RoleRecord role = users.findRole(name);
    if (role == null) {
      throw new StoreException(new Reason.RoleNotFound());
    }
    return name.equals(ROOT)
        ? List.of(
            new Permission(Permission.Kind.READWRITE, new KeyRange(Bytes.EMPTY, KeyRange.ZERO)))
        : role.permissions();
  }

  // Changes.

  private interface HashedRequest {
    AuthRequest with(String hash);
  }

  /**
   * Hashes a password and proposes the request with the hash. The caller's permission is checked
   * first, because hashing is slow and delays other logins.
   */
  private CompletableFuture<AuthResult> hashed(
      Caller caller, LoginAuthenticator logins, String password, HashedRequest request) {
    if (Bytes.utf8(password).length() > LoginAuthenticator.PASSWORD_BYTES_MAX) {
      return StoreFutures.refused(new Reason.PasswordTooLong());
    }
    return StoreFutures.then(
        context.barrier().pass(caller),
        state ->
            context
                .callers()
                .administer(
                    caller,
                    identity ->
                        StoreFutures.then(
                            logins.hash(caller, password),
                            hash -> identifyAndPropose(caller, request.with(hash)))));
  }

  /**
   * Proposes a change after a read barrier. A password change may have revoked the administrator's
   * token, and the barrier ensures that this member has applied any such change. The token must be
   * checked here, because revocation is not checked when the entry is applied.
   */
  private CompletableFuture<AuthResult> change(Caller caller, AuthRequest request) {
    return caller.token() == null || !users().enabled()
        ? identifyAndPropose(caller, request)
        : StoreFutures.then(
            context.barrier().pass(caller), state -> identifyAndPropose(caller, request));
  }

  private CompletableFuture<AuthResult> identifyAndPropose(Caller caller, AuthRequest request) {
    return StoreFutures.then(
        features.require(FeatureLevel.ACCESS_CONTROL),
        known ->
            context.callers().identify(caller, identity -> propose(caller, request, identity)));
  }

  private CompletableFuture<AuthResult> propose(
      Caller caller, AuthRequest request, Identity identity) {
    Reason denial = rejection(identity, users());
    if (denial == null && request instanceof AuthRequest.Disable && isEnabled()) {
      List<String> members = membersThatNeedLogins();
      if (!members.isEmpty()) {
        return CompletableFuture.failedFuture(
            Refusal.FAILED_PRECONDITION.because(
                "the members %s have an issuer of tokens or a login plugin, which need authentication; restart them without these first"
                    .formatted(members)));
      }
    }
    Command<AuthResult> command = denial == null ? commandFor(request) : new Command.Auth(request);
    Runnable release;
    try {
      release = access.admit(request);
    } catch (StoreException full) {
      return StoreFutures.refused(denial != null ? denial : full.reason());
    }
    CompletableFuture<AuthResult> applied = new CompletableFuture<>();
    StoreFutures.run(
        applied,
        () -> StoreFutures.relay(context.proposer().propose(command, identity, caller), applied));
    if (denial != null) {
      // The caller lacks permission, so the command will be denied. Release its memory reservation
      // early, so that it cannot crowd out commands from administrators.
      release.run();
    }
    return StoreFutures.then(
        denial != null ? applied : applied.whenComplete((_, _) -> release.run()),
        result -> {
          log.changed(request);
          return CompletableFuture.completedFuture(result);
        });
  }

  private List<String> membersThatNeedLogins() {
    Membership membership = features.members().membership();
    return membership.releases().stream()
        .filter(release -> VersionLabels.of(release.version()).contains(NEEDS_LOGINS))
        .flatMap(release -> membership.findMember(release.member()).stream())
        .map(Member::name)
        .toList();
  }

  /** Only a restore gives a role the same range twice, so even a stale view shows that. */
  private Command<AuthResult> commandFor(AuthRequest request) {
    if (request instanceof AuthRequest.RoleGrantPermission grant) {
      Permission granted = grant.permission();
      RoleRecord role = users().findRole(grant.role());
      if (granted != null && role != null) {
        List<KeyRange> held = role.permissions().stream().map(Permission::range).toList();
        if (Collections.frequency(held, granted.range()) > 1) {
          return new Command.ReplacePermissions(grant.role(), granted);
        }
      }
    }
    return new Command.Auth(request);
  }

  // Logins.

  private CompletableFuture<AuthResult> login(
      Caller caller, AuthRequest.Authenticate request, LoginAuthenticator logins) {
    AccessDirectory checked = users();
    if (!checked.enabled()) {
      return StoreFutures.refused(new Reason.AuthNotEnabled());
    }
    return StoreFutures.then(
        logins.login(caller, request, checked),
        login ->
            StoreFutures.then(
                token(caller, request, login),
                token ->
                    // Repeat the login if users or roles have changed, because the password may
                    // have been changed during the check.
                    users().revision() == checked.revision()
                        ? CompletableFuture.completedFuture(new AuthResult.Token(header(), token))
                        : login(caller, request, logins)));
  }

  private CompletableFuture<String> token(
      Caller caller, AuthRequest.Authenticate request, Login login) {
    return switch (login) {
      case Login.Token(String token) -> CompletableFuture.completedFuture(token);
      case Login.Command(String secret, AuthRequest.Authenticate command) ->
          StoreFutures.then(
              loginQueue.run(
                  caller,
                  2L * (request.name().length() + request.password().length()),
                  () -> context.proposer().propose(loginCommand(command))),
              result ->
                  result instanceof AuthResult.Token issued
                      ? CompletableFuture.completedFuture(secret + issued.token())
                      : StoreFutures.refused(new Reason.Internal("the login produced no token")));
    };
  }

  private static Command<AuthResult> loginCommand(AuthRequest.Authenticate request) {
    return AccountLogin.findIn(request)
        .<Command<AuthResult>>map(Command.PluginLogin::new)
        .orElseGet(() -> new Command.Auth(request));
  }

  private AccessDirectory users() {
    return (AccessDirectory) access.view();
  }

  private ResponseHeader header() {
    return context.memberStatus().header(context.statePublisher().state().revision());
  }
}
