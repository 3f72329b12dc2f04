// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.access;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.kernel.cluster.MemberChange;
import io.cairn.kernel.command.Command;
import io.cairn.kernel.command.CommandCodec;
import io.cairn.kernel.command.FeatureLevel;
import io.cairn.kernel.request.PendingResult;
import io.cairn.kernel.virtual.KernelWorld;
import io.cairn.kernel.virtual.NamedCallers;
import io.cairn.spi.auth.Identity;
import io.cairn.spi.consensus.DropReason;
import io.cairn.spi.store.AuthRequest;
import io.cairn.spi.store.AuthResult;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.Reason;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

final class UserBootstrapTest {
  @AutoClose private final KernelWorld world = new KernelWorld(NamedCallers::guard);

  @BeforeEach
  void foundTheCluster() {
    change(MemberChange.ofInitialMember(KernelWorld.MEMBER, "", List.of("http://127.0.0.1:2380")));
  }

  @Test
  void usersCanLogInAndTheLogHasNoPassword() {
    world.done(initialize(rootAnd("ann")));

    assertThat(execute(new AuthRequest.Authenticate("ann", "secret")))
        .isInstanceOf(AuthResult.Token.class);
    assertThat(world.consensus().log())
        .noneMatch(entry -> new String(entry.payload().toByteArray(), UTF_8).contains("secret"));
  }

  @Test
  void firstOfTwoConcurrentMembersWins() {
    world.raiseLevel(FeatureLevel.ACCESS_CONTROL);
    world.consensus().hold(true);
    commit(new Command.InitialUsers(rootAnd("bob")));
    CompletableFuture<Void> started = initialize(rootAnd("ann"));

    world.consensus().hold(false);
    world.time.passMillis(1_000);

    assertThat(started).isCompleted();
    assertThat(users()).containsExactly("bob", "root");
  }

  @Test
  void neitherALateProposalNorARestartUndoesTheOperatorsChanges() {
    world.done(initialize(rootAnd("ann")));
    execute(new AuthRequest.Disable());
    execute(new AuthRequest.UserDelete("ann"));
    execute(new AuthRequest.UserDelete("root"));

    commit(new Command.InitialUsers(rootAnd("ann")));
    world.crash(1);
    world.done(initialize(rootAnd("ann")));

    assertThat(users()).isEmpty();
    assertThat(world.kernel().auth().isEnabled()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void crashLeavesAllUsersOrNone(boolean isCommitted) {
    world.raiseLevel(FeatureLevel.ACCESS_CONTROL);
    world.consensus().hold(true);
    world.consensus().drop(isCommitted ? null : DropReason.TIMED_OUT);
    assertThat(initialize(rootAnd("ann"))).isNotDone();

    world.crash(1);
    world.done(initialize(rootAnd("bob")));

    assertThat(users()).containsExactly(isCommitted ? "ann" : "bob", "root");
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "STOPPED")
  void droppedProposalIsRepeated(DropReason reason) {
    world.consensus().drop(reason);
    CompletableFuture<Void> started = initialize(rootAnd("ann"));

    world.consensus().drop(null);
    world.time.passMillis(1_000);

    assertThat(started).isCompleted();
    assertThat(users()).containsExactly("ann", "root");
  }

  @Test
  void refusedChangeUndoesTheEarlierOnes() {
    assertThat(world.refused(initialize(rootAnd("")))).isEqualTo(new Reason.UserEmpty());
    assertThat(users()).isEmpty();

    world.done(initialize(rootAnd("ann")));

    assertThat(users()).containsExactly("ann", "root");
  }

  private static List<AuthRequest> rootAnd(String user) {
    return List.of(
        new AuthRequest.UserAdd("root", "", true),
        new AuthRequest.UserGrantRole("root", "root"),
        new AuthRequest.UserAdd(user, "secret", false),
        new AuthRequest.Enable());
  }

  private CompletableFuture<Void> initialize(List<AuthRequest> changes) {
    return world.kernel().auth().initialize(() -> changes);
  }

  private List<String> users() {
    return ((AuthResult.Names) execute(new AuthRequest.UserList())).names();
  }

  private AuthResult execute(AuthRequest request) {
    return world.done(world.kernel().auth().execute(Caller.LOCAL, request));
  }

  private void commit(Command<?> command) {
    world.consensus().commit(CommandCodec.encode(1, Identity.ANONYMOUS, command));
  }

  private void change(MemberChange change) {
    world.consensus().proposeChange(change.encode(), new PendingResult<>(Bytes.EMPTY));
    world.time.run();
  }
}
