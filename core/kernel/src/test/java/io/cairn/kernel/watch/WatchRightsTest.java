// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.kernel.command.FeatureLevel;
import io.cairn.kernel.request.Availability;
import io.cairn.kernel.request.Callers;
import io.cairn.kernel.request.StoreFutures;
import io.cairn.kernel.virtual.KernelWorld;
import io.cairn.kernel.virtual.MobileCall;
import io.cairn.kernel.virtual.NamedCallers;
import io.cairn.spi.auth.AccessView;
import io.cairn.spi.auth.Identity;
import io.cairn.spi.consensus.Leadership;
import io.cairn.spi.store.AuthRequest;
import io.cairn.spi.store.AuthRequest.Permission;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.store.WatchMessage;
import io.cairn.spi.store.WatchStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Active watchers are cancelled when their read permission is revoked. */
final class WatchRightsTest {
  private final KernelWorld.Guard guard = NamedCallers.guard();
  @AutoClose private final KernelWorld world = new KernelWorld(() -> guard);

  /** A client that asks for messages when it is woken, as transports do. */
  private final class Client {
    private final WatchStream stream;
    private boolean awake;

    Client(String token) {
      this(NamedCallers.caller(token));
    }

    Client(Caller caller) {
      stream = world.kernel().watch().open(caller, () -> awake = true);
    }

    Client watch(String prefix) {
      KeyRange range = KeyRange.prefix(Bytes.utf8(prefix));
      stream.create(WatchClient.watching(range.key().toUtf8(), range.end().toUtf8(), 0));
      return this;
    }

    /**
     * Returns the kinds of the messages, without headers. If the stream has closed, the last
     * element is the reason.
     */
    List<String> heard() {
      world.time.run();
      List<String> heard = new ArrayList<>();
      while (awake) {
        awake = false;
        try {
          WatchMessage message = stream.next();
          if (message != null) {
            awake = true;
            heard.add(text(message));
          }
        } catch (StoreException end) {
          heard.add("end " + end.reason());
        }
      }
      return heard;
    }

    private static String text(WatchMessage message) {
      return message instanceof WatchMessage.Canceled canceled
          ? "#" + canceled.watchId() + " canceled " + canceled.reason()
          : WatchClient.text(message).replaceFirst("^\\d+ ", "").replaceAll("@\\d+", "");
    }
  }

  @BeforeEach
  void begin() {
    world.raiseLevel(FeatureLevel.ACCESS_CONTROL);
    change(new AuthRequest.UserAdd("root", "pw", false));
    change(new AuthRequest.UserGrantRole("root", "root"));
    change(new AuthRequest.UserAdd("ann", "pw", false));
    change(new AuthRequest.RoleAdd("a"));
    change(new AuthRequest.RoleAdd("b"));
    grant("a");
    grant("b");
    change(new AuthRequest.UserGrantRole("ann", "a"));
    change(new AuthRequest.UserGrantRole("ann", "b"));
  }

  @Test
  void streamThatNeedsALoginToReopenStaysOnASickMember() {
    change(new AuthRequest.Enable());
    Client ann = new Client(new Caller("ann", null, false, false, new MobileCall())).watch("a");
    assertThat(ann.heard()).containsExactly("#0 created");

    world
        .kernel()
        .memberStatus()
        .availability(new Availability(Availability.State.UNAVAILABLE, false, false));
    world.kernel().memberStatus().moveWatches(1);

    assertThat(ann.heard()).isEmpty();
  }

  @Test
  void needlessLoginDoesNotWaitForASickMember() {
    world.kernel().memberStatus().leadership(Leadership.NONE);
    world
        .kernel()
        .memberStatus()
        .availability(new Availability(Availability.State.UNAVAILABLE, false, false));

    var login =
        world
            .kernel()
            .auth()
            .execute(
                new Caller(null, null, true, false, new MobileCall()),
                new AuthRequest.Authenticate("ann", "pw"));

    assertThat(StoreFutures.unwrapped(login.toCompletableFuture().exceptionNow()).reason())
        .isEqualTo(new Reason.AuthNotEnabled());
  }

  private void grant(String role) {
    KeyRange prefix = KeyRange.prefix(Bytes.utf8(role));
    change(new AuthRequest.RoleGrantPermission(role, new Permission(Permission.Kind.READ, prefix)));
  }

  private void change(AuthRequest request) {
    var _ = world.done(world.kernel().auth().execute(Caller.LOCAL, request));
  }

  private void put(String key) {
    var _ =
        world.done(
            world
                .kernel()
                .kv()
                .put(
                    Caller.LOCAL,
                    new PutRequest(Bytes.utf8(key), Bytes.utf8("1"), 0, false, false, false)));
  }

  @Test
  void revokedRoleEndsTheWatchersThatNeedItAndNoOthers() {
    change(new AuthRequest.Enable());
    Client ann = new Client("ann").watch("a").watch("b");
    assertThat(ann.heard()).containsExactly("#0 created", "#1 created");

    change(new AuthRequest.UserRevokeRole("ann", "a"));

    assertThat(ann.heard()).containsExactly("#0 canceled PermissionDenied[]");
    put("a1");
    put("b1");
    assertThat(ann.heard()).containsExactly("#1 events b1=1");
  }

  @Test
  void queuedRequestsRunAfterAllRevocations() {
    change(new AuthRequest.Enable());
    Client ann = new Client("ann").watch("a1").watch("a2");
    assertThat(ann.heard()).containsExactly("#0 created", "#1 created");
    put("a1");
    // Later requests are queued until the progress notification is sent.
    ann.stream.requestProgress();
    assertThat(ann.stream.next()).isInstanceOf(WatchMessage.Events.class);
    ann.stream.cancel(1);
    ann.stream.create(WatchClient.watching("b", "c", 0).withWatchId(1));

    change(new AuthRequest.UserRevokeRole("ann", "a"));

    assertThat(ann.heard())
        .containsExactly(
            "#0 canceled PermissionDenied[]", "#1 canceled PermissionDenied[]", "#1 created");
    put("b1");
    assertThat(ann.heard()).containsExactly("#1 events b1=1");
  }

  @Test
  void nothingIsToldThatWasWrittenAfterTheRightHadGone() {
    change(new AuthRequest.Enable());
    Client ann = new Client("ann").watch("a");
    assertThat(ann.heard()).containsExactly("#0 created");

    change(new AuthRequest.RoleRevokePermission("a", KeyRange.prefix(Bytes.utf8("a"))));
    put("a1");

    assertThat(ann.heard()).containsExactly("#0 canceled PermissionDenied[]");
  }

  @Test
  void changesThatTakeNothingAwayEndNothing() {
    change(new AuthRequest.Enable());
    Client ann = new Client("ann").watch("a");
    assertThat(ann.heard()).containsExactly("#0 created");

    change(new AuthRequest.RoleAdd("other"));
    change(new AuthRequest.UserChangePassword("root", "another"));
    change(new AuthRequest.UserRevokeRole("ann", "b"));
    put("a1");

    assertThat(ann.heard()).containsExactly("#0 events a1=1");
  }

  @Test
  void streamEndsWithTheUserAndItsPassword() {
    change(new AuthRequest.UserAdd("bob", "pw", false));
    change(new AuthRequest.UserGrantRole("bob", "a"));
    change(new AuthRequest.Enable());
    Client ann = new Client("ann").watch("a");
    Client bob = new Client("bob").watch("a");
    assertThat(ann.heard()).containsExactly("#0 created");
    assertThat(bob.heard()).containsExactly("#0 created");

    change(new AuthRequest.UserChangePassword("ann", "another"));
    assertThat(ann.heard()).containsExactly("end InvalidAuthToken[]");
    change(new AuthRequest.UserDelete("bob"));
    assertThat(bob.heard()).containsExactly("end InvalidAuthToken[]");
  }

  @Test
  void passwordThatChangesDuringAuthenticationIsNoticed() {
    change(new AuthRequest.Enable());
    List<CompletableFuture<Identity>> attempts = new ArrayList<>();
    Callers callers =
        new Callers(
            guard.access(),
            (_, _) -> {
              attempts.add(new CompletableFuture<>());
              return attempts.getLast();
            },
            () -> CompletableFuture.completedFuture(null));
    AccessView before = callers.view();
    Identity ann = new Identity("ann", before.revision());
    WatchRights created = new WatchRights(callers, NamedCallers.caller("ann"));
    WatchRights waiting = new WatchRights(callers, NamedCallers.caller("ann"));
    assertThat(waiting.identify(before, () -> {})).isFalse();
    attempts.getFirst().complete(ann);

    change(new AuthRequest.UserChangePassword("ann", "another"));
    created.identified(ann, before);

    assertThat(created.rejectionOfCaller(callers.view())).isEqualTo(new Reason.InvalidAuthToken());
    assertThat(waiting.identify(callers.view(), () -> {})).isFalse();
    assertThat(attempts).hasSize(2);

    // A new watcher may be authenticated before the second attempt completes.
    waiting.identified(ann, callers.view());
    assertThat(waiting.rejectionOfCaller(callers.view())).isNull();
  }

  @Test
  void turningAccessControlOnEndsWhatIsNotPermitted() {
    Client anonymous = new Client("").watch("a");
    Client ann = new Client("ann").watch("a").watch("c");
    assertThat(anonymous.heard()).containsExactly("#0 created");
    assertThat(ann.heard()).containsExactly("#0 created", "#1 created");

    change(new AuthRequest.Enable());

    assertThat(anonymous.heard()).containsExactly("end UserEmpty[]");
    assertThat(ann.heard()).containsExactly("#1 canceled PermissionDenied[]");
    put("a1");
    assertThat(ann.heard()).containsExactly("#0 events a1=1");
  }

  /** The empty key stands for the smallest key. */
  @Test
  void emptyKeyNeedsPermissionForTheSmallestOne() {
    change(new AuthRequest.RoleAdd("all"));
    change(
        new AuthRequest.RoleGrantPermission(
            "all", new Permission(Permission.Kind.READ, KeyRange.ALL)));
    change(new AuthRequest.UserAdd("bob", "pw", false));
    change(new AuthRequest.UserGrantRole("bob", "all"));
    change(new AuthRequest.Enable());
    Client ann = new Client("ann");
    Client bob = new Client("bob");

    ann.stream.create(WatchClient.watching("", "\0", 0));
    bob.stream.create(WatchClient.watching("", "\0", 0));

    assertThat(ann.heard()).containsExactly("#-1 refused PermissionDenied[]");
    assertThat(bob.heard()).containsExactly("#0 created");
    put("a1");
    assertThat(bob.heard()).containsExactly("#0 events a1=1");
  }
}
