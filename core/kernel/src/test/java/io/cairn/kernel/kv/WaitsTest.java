// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.internal.coordination.Elections;
import io.cairn.internal.coordination.LeaderChanges;
import io.cairn.internal.coordination.Locks;
import io.cairn.kernel.command.FeatureLevel;
import io.cairn.kernel.virtual.KernelWorld;
import io.cairn.kernel.virtual.NamedCallers;
import io.cairn.spi.auth.AccessDirectory;
import io.cairn.spi.auth.AccessView;
import io.cairn.spi.auth.Identity;
import io.cairn.spi.auth.LoginAuthenticator;
import io.cairn.spi.consensus.DropReason;
import io.cairn.spi.store.AnswerRoom;
import io.cairn.spi.store.AuthRequest;
import io.cairn.spi.store.AuthRequest.Permission;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Waits for locks and elections, and the ways in which they fail. */
final class WaitsTest {
  private static final Bytes NAME = Bytes.utf8("lock");
  private static final KeyRange KEYS = KeyRange.prefix(NAME);

  private boolean areTokensExpired;
  @AutoClose private final KernelWorld world = new KernelWorld(this::guard);
  private final Locks locks = new Locks(world.kernel());
  private final Elections elections = new Elections(world.kernel());

  @BeforeEach
  void grantLeases() {
    world.done(world.kernel().lease().grant(Caller.LOCAL, 1, 600));
    world.done(world.kernel().lease().grant(Caller.LOCAL, 2, 600));
  }

  @Test
  void standbyAndObserverOutlastTheirToken() {
    enableUsers();
    var first = world.done(elections.campaign(Caller.LOCAL, NAME, 1, Bytes.utf8("first")));
    var standby = elections.campaign(new Call().of("ann"), NAME, 2, Bytes.utf8("second"));
    try (LeaderChanges leaders = elections.observe(new Call().of("ann"), NAME)) {
      world.done(leaders.next());

      areTokensExpired = true;
      world.done(elections.resign(Caller.LOCAL, first.term()));

      assertThat(world.done(standby).term().lease()).isEqualTo(2);
      assertThat(world.done(leaders.next()).kv().value().toUtf8()).isEqualTo("second");
    }
  }

  static List<AuthRequest> losses() {
    return List.of(
        new AuthRequest.UserRevokeRole("ann", "app"),
        new AuthRequest.RoleGrantPermission("app", new Permission(Permission.Kind.READ, KEYS)),
        new AuthRequest.UserChangePassword("ann", "another"),
        new AuthRequest.UserDelete("ann"));
  }

  @ParameterizedTest
  @MethodSource("losses")
  void userWhoLosesThePermissionLosesThePlace(AuthRequest loss) {
    enableUsers();
    world.done(locks.lock(Caller.LOCAL, NAME, 1));
    var waiting = locks.lock(new Call().of("ann"), NAME, 2);
    assertThat(countKeys()).isEqualTo(2);

    world.done(world.kernel().auth().execute(Caller.LOCAL, loss));

    assertThat(countKeys()).isOne();
    assertThat(waiting).isCompletedExceptionally();
  }

  @Test
  void outdatedTokenBeginsNoWait() {
    enableUsers();

    assertThat(world.refused(locks.lock(new Call().of("ann@1"), NAME, 1)))
        .isEqualTo(new Reason.AuthRevisionOld());
  }

  @Test
  void callsThatTimeOutDuringOneStallLeaveTheLockFree() {
    world.consensus().hold(true);
    for (int attempt = 0; attempt < 2; attempt++) {
      Call call = new Call();
      var lock = locks.lock(call.of(null), NAME, 1);
      call.end.complete(null);
      assertThat(lock).isCompletedExceptionally();
    }

    world.consensus().hold(false);

    assertThat(countKeys()).isZero();
  }

  @Test
  void entryThatIsAppliedAfterItsTimeoutIsWithdrawn() {
    world.consensus().hold(true);
    var campaign = elections.campaign(new Call().of(null), NAME, 1, Bytes.EMPTY);
    world.consensus().timeOutHeld();
    assertThat(world.refused(campaign)).isInstanceOf(Reason.TimedOut.class);

    world.consensus().hold(false);

    assertThat(countKeys()).isZero();
  }

  @Test
  void entryThatIsAppliedBeforeItsTimeoutEndsTheCall() {
    world.consensus().hold(true);
    var campaign = elections.campaign(new Call().of(null), NAME, 1, Bytes.EMPTY);
    var proposal = world.consensus().detachHeld().getFirst();

    world.consensus().hold(false);
    proposal.dropped(DropReason.TIMED_OUT);

    assertThat(world.done(campaign).term().lease()).isOne();
    assertThat(countKeys()).isOne();
  }

  @Test
  void withdrawalIsRepeatedUntilItIsApplied() {
    world.done(locks.lock(Caller.LOCAL, NAME, 1));
    Call call = new Call();
    var _ = locks.lock(call.of(null), NAME, 2);
    world.consensus().drop(DropReason.OVERLOADED);
    call.end.complete(null);
    assertThat(countKeys()).isEqualTo(2);

    world.consensus().drop(null);
    world.time.passMillis(1000);

    assertThat(countKeys()).isOne();
  }

  @Test
  void failedCallLeavesALockThatItsLeaseHeldBefore() {
    world.done(locks.lock(Caller.LOCAL, NAME, 1));
    Call call = new Call();
    world.consensus().hold(true);
    var again = locks.lock(call.of(null), NAME, 1);

    call.end.complete(null);
    world.consensus().hold(false);

    assertThat(again).isCompletedExceptionally();
    assertThat(countKeys()).isOne();
  }

  private long countKeys() {
    world.time.passMillis(10);
    return world.done(world.kernel().kv().range(Caller.LOCAL, RangeRequest.of(KEYS))).count();
  }

  private void enableUsers() {
    world.raiseLevel(FeatureLevel.ACCESS_CONTROL);
    for (AuthRequest change :
        List.of(
            new AuthRequest.UserAdd("root", "pw", false),
            new AuthRequest.UserGrantRole("root", "root"),
            new AuthRequest.RoleAdd("app"),
            new AuthRequest.RoleGrantPermission(
                "app", new Permission(Permission.Kind.READWRITE, KEYS)),
            new AuthRequest.UserAdd("ann", "pw", false),
            new AuthRequest.UserGrantRole("ann", "app"),
            new AuthRequest.Enable())) {
      world.done(world.kernel().auth().execute(Caller.LOCAL, change));
    }
  }

  private KernelWorld.Guard guard() {
    KernelWorld.Guard named = NamedCallers.guard();
    NamedCallers names = new NamedCallers();
    return new KernelWorld.Guard(
        named.access(),
        new LoginAuthenticator() {
          @Override
          public CompletionStage<Identity> identify(Caller caller, AccessView view) {
            return areTokensExpired
                ? CompletableFuture.failedFuture(new StoreException(new Reason.InvalidAuthToken()))
                : names.identify(caller, view);
          }

          @Override
          public CompletionStage<Login> login(
              Caller caller, AuthRequest.Authenticate request, AccessDirectory users) {
            return names.login(caller, request, users);
          }

          @Override
          public CompletionStage<String> hash(Caller caller, String password) {
            return names.hash(caller, password);
          }

          @Override
          public long issuedAt(Caller caller) {
            return 0;
          }
        });
  }

  private final class Call implements Caller.Call {
    final CompletableFuture<@Nullable Void> end = new CompletableFuture<>();

    Caller of(@Nullable String token) {
      return new Caller(token, null, false, false, this);
    }

    @Override
    public boolean ended() {
      return end.isDone();
    }

    @Override
    public void onEnd(Runnable action) {
      var _ = end.thenRun(action);
    }

    @Override
    public AnswerRoom room() {
      return AnswerRoom.UNBOUNDED;
    }

    @Override
    public Executor executor() {
      return world.time.lane("client")::execute;
    }
  }
}
