// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.kernel.command.Command;
import io.cairn.kernel.command.CommandCodec;
import io.cairn.kernel.command.FeatureLevel;
import io.cairn.kernel.virtual.KernelWorld;
import io.cairn.kernel.virtual.NamedCallers;
import io.cairn.spi.auth.Identity;
import io.cairn.spi.store.AuthRequest;
import io.cairn.spi.store.AuthRequest.Permission;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.PutResult;
import io.cairn.spi.store.Reason;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests callers whose credentials grant roles. A token is either a list of roles or a user name.
 */
final class CredentialRolesTest {
  @AutoClose
  private final KernelWorld world =
      new KernelWorld(() ->
          new KernelWorld.Guard(
              NamedCallers.guard().access(),
              (caller, view) ->
                  CompletableFuture.completedFuture(
                      identity(String.valueOf(caller.token()), view.revision()))));

  private static Identity identity(String token, long revision) {
    return token.equals("bob")
        ? new Identity("bob", revision)
        : new Identity("ann", revision, List.of(token.split(",", -1)));
  }

  @BeforeEach
  void begin() {
    world.raiseLevel(FeatureLevel.ACCESS_CONTROL);
    for (AuthRequest request :
        List.of(
            new AuthRequest.UserAdd("root", "", true),
            new AuthRequest.UserGrantRole("root", "root"),
            new AuthRequest.RoleAdd("a"),
            new AuthRequest.RoleAdd("b"),
            grant("a"),
            grant("b"),
            new AuthRequest.UserAdd("bob", "", true),
            new AuthRequest.UserGrantRole("bob", "a"),
            new AuthRequest.Enable())) {
      // Commit the commands directly to the log. Users without passwords need no hashing.
      world
          .consensus()
          .commit(CommandCodec.encode(1, Identity.ANONYMOUS, new Command.Auth(request)));
    }
  }

  private static AuthRequest grant(String role) {
    return new AuthRequest.RoleGrantPermission(
        role, new Permission(Permission.Kind.READWRITE, KeyRange.prefix(Bytes.utf8(role))));
  }

  private CompletionStage<PutResult> put(String roles, String key, long lease) {
    PutRequest put = new PutRequest(Bytes.utf8(key), Bytes.utf8("1"), lease, false, false, false);
    return world.kernel().kv().put(NamedCallers.caller(roles), put);
  }

  @Test
  void rolesOfTheCredentialPermitWhatTheyDoForUsers() {
    world.raiseLevel(FeatureLevel.CREDENTIAL_ROLES);

    assertThat(world.done(put("a", "a1", 0)).header().revision()).isEqualTo(2);
    assertThat(world.refused(put("a", "b1", 0))).isEqualTo(new Reason.PermissionDenied());
    assertThat(world.done(put("a,b", "b1", 0)).header().revision()).isEqualTo(3);
    assertThat(world.refused(put("gone", "a1", 0))).isEqualTo(new Reason.PermissionDenied());
  }

  @Test
  void rolesOfCredentialsAreRefusedWhileAMemberDoesNotKnowThem() {
    assertThat(world.refused(put("a", "a1", 0))).isEqualTo(new Reason.AuthNotKnownToAll());
  }

  /**
   * The store caches the names of the users that may write a lease's keys. A name is not enough
   * here, because callers with the same name have different roles.
   */
  @Test
  void leaseOfOtherKeysStaysClosedToCallersOfTheSameName() {
    world.raiseLevel(FeatureLevel.CREDENTIAL_ROLES);
    var _ = world.done(world.kernel().lease().grant(Caller.LOCAL, 7, 1000));
    var _ = world.done(put("a", "a1", 7));

    assertThat(world.refused(put("b", "b1", 7))).isEqualTo(new Reason.PermissionDenied());
    assertThat(world.refused(world.kernel().lease().revoke(NamedCallers.caller("b"), 7)))
        .isEqualTo(new Reason.PermissionDenied());
    assertThat(world.done(put("a,b", "b1", 7)).header().revision()).isEqualTo(3);
  }

  /** A credential's roles may allow attaching a key that the lease's cached user may not write. */
  @Test
  void keyAttachedByACredentialClosesTheLeaseToOthers() {
    world.raiseLevel(FeatureLevel.CREDENTIAL_ROLES);
    var _ = world.done(world.kernel().lease().grant(Caller.LOCAL, 7, 1000));
    var _ = world.done(put("bob", "a1", 7));

    var _ = world.done(put("a,b", "b1", 7));

    Caller bob = NamedCallers.caller("bob");
    Reason denied = new Reason.PermissionDenied();
    assertThat(world.refused(put("bob", "a2", 7))).isEqualTo(denied);
    assertThat(world.refused(world.kernel().lease().keepAlive(bob, 7))).isEqualTo(denied);
    assertThat(world.refused(world.kernel().lease().revoke(bob, 7))).isEqualTo(denied);
  }
}
