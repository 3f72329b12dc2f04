// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.watch;

import static io.cairn.kernel.watch.WatchClient.everything;
import static io.cairn.kernel.watch.WatchClient.watching;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.kernel.options.KernelOptions;
import io.cairn.kernel.request.Callers;
import io.cairn.kernel.virtual.NamedCallers;
import io.cairn.spi.auth.Access;
import io.cairn.spi.auth.AccessControl;
import io.cairn.spi.auth.AccessView;
import io.cairn.spi.auth.Identity;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.store.AuthRequest;
import io.cairn.spi.store.AuthResult;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Tests the IDs, ranges, start revisions and permissions of new watchers; each expected line is one
 * message.
 */
final class WatchCreationTest {
  private final WatchWorld world = new WatchWorld(Integer.MAX_VALUE);
  private final WatchClient client = world.client();

  @Test
  void idsAreAssignedFromZeroAndSkipThoseInUse() {
    client.stream.create(everything(0).withWatchId(1));
    client.stream.create(everything(0));
    client.stream.create(everything(0));
    client.stream.create(everything(0).withWatchId(-5));

    assertThat(client.takeAll())
        .containsExactly("1 #1 created", "1 #0 created", "1 #2 created", "1 #-5 created");
  }

  @Test
  void idInUseIsRefusedAndStreamContinues() {
    client.stream.create(everything(0).withWatchId(7));
    client.stream.create(everything(0).withWatchId(7));
    world.putNow("a", "1");

    assertThat(client.takeAll())
        .containsExactly("1 #7 created", "1 #-1 refused WatchIdDuplicate[]", "2 #7 events a=1@2");
  }

  @Test
  void negativeStartAndVoidRangesAreRefused() {
    client.stream.create(watching("a", "b", -1));
    client.stream.create(watching("b", "b", 0));
    client.stream.create(watching("b", "a", 0));
    client.stream.create(watching("b", "a", -1));

    assertThat(client.takeAll())
        .containsExactly(
            "1 #-1 refused Compacted[floor=0]",
            "1 #-1 refused WatchRangeEmpty[]",
            "1 #-1 refused WatchRangeEmpty[]",
            "1 #-1 refused Compacted[floor=0]");
  }

  @Test
  void emptyKeyMeansSmallestKey() {
    client.stream.create(watching("", "", 0));
    client.stream.create(watching("", "\0", 0));
    world.revision().put("\0", "1").put("a", "2").publish();

    assertThat(client.takeAll())
        .containsExactly(
            "1 #0 created", "1 #1 created", "2 #1 events \0=1@2 a=2@2", "2 #0 events \0=1@2");
  }

  @Test
  void createdPrecedesConcurrentEvents() {
    world.putNow("a", "1");
    client.stream.create(everything(2));
    world.putNow("a", "2");

    assertThat(client.takeAll()).containsExactly("2 #0 created", "3 #0 events a=1@2 a=2@3");
  }

  @Test
  void startInThePastGivesHistoryAndThenWhatComes() {
    world.putNow("a", "1");
    world.putNow("b", "2");
    world.deleteNow("a");
    client.stream.create(watching("a", "", 3));
    client.stream.create(watching("a", "c", 2));

    assertThat(client.takeAll())
        .containsExactly(
            "4 #0 created", "4 #1 created", "4 #0 events -a@4", "4 #1 events a=1@2 b=2@3 -a@4");
    world.putNow("a", "3");
    assertThat(client.takeAll()).containsExactly("5 #0 events a=3@5", "5 #1 events a=3@5");
  }

  @Test
  void startInTheFutureSuppressesWhatComesBefore() {
    client.stream.create(watching("a", "", 4));
    client.stream.create(everything(4));
    world.putNow("a", "1");
    world.putNow("a", "2");
    assertThat(client.takeAll()).containsExactly("1 #0 created", "1 #1 created");

    world.putNow("a", "3");

    assertThat(client.takeAll())
        .containsExactlyInAnyOrder("4 #0 events a=3@4", "4 #1 events a=3@4");
  }

  @Test
  void startBelowTheCompactRevisionIsCancelledAndStartAtItIsComplete() {
    world.putNow("a", "1");
    world.putNow("a", "2");
    world.deleteNow("a");
    world.compact(4);
    client.stream.create(watching("a", "", 3));
    client.stream.create(watching("a", "", 4));

    assertThat(client.takeAll())
        .containsExactly("4 #0 created", "0 #0 canceled at 4", "4 #1 created", "4 #1 events -a@4");
    // The id stays taken until the client cancels too.
    client.stream.create(everything(0).withWatchId(0));
    client.stream.cancel(0);
    client.stream.cancel(0);
    assertThat(client.takeAll()).containsExactly("4 #2 created", "4 #0 canceled");
  }

  @Test
  void cancelledWatcherSendsNothingAndFreesItsId() {
    client.stream.create(everything(0).withWatchId(3));
    world.putNow("a", "1");
    client.stream.cancel(3);
    client.stream.cancel(4);
    client.stream.create(everything(0).withWatchId(3));
    world.putNow("a", "2");

    assertThat(client.takeAll())
        .containsExactly("1 #3 created", "2 #3 canceled", "2 #3 created", "3 #3 events a=2@3");
  }

  @Test
  void requestsWaitInOrderForAuthentication() {
    List<CompletableFuture<Identity>> asked = new ArrayList<>();
    WatchWorld guarded =
        new WatchWorld(
            WatchOptions.of(KernelOptions.defaults(11, 22)),
            new Callers(
                new OneUser("ann", KeyRange.single(Bytes.utf8("a"))),
                (caller, view) -> {
                  asked.add(new CompletableFuture<>());
                  return asked.getLast();
                },
                () -> CompletableFuture.completedFuture(null)));
    WatchClient guest = new WatchClient(guarded, NamedCallers.caller("ann"));
    guest.stream.create(watching("a", "", 0));
    guest.stream.cancel(0);
    guest.stream.create(watching("a", "\0", 0));
    guest.stream.create(watching("a", "", 0));
    assertThat(guest.takeAll()).isEmpty();

    asked.get(0).complete(new Identity("ann", 1));
    assertThat(guest.takeAll()).containsExactly("1 #0 created", "1 #0 canceled");
    asked.get(1).complete(new Identity("ann", 1));
    assertThat(guest.takeAll()).containsExactly("1 #-1 refused PermissionDenied[]");
    asked.get(2).completeExceptionally(new StoreException(new Reason.InvalidAuthToken()));
    assertThat(guest.takeAll()).containsExactly("1 #-1 refused InvalidAuthToken[]");
  }

  /** Access control that lets one user read one range. */
  private record OneUser(String name, KeyRange readable) implements AccessControl, AccessView {
    @Override
    public boolean isManageable() {
      return false;
    }

    @Override
    public void load(StorageView view) {
      throw new AssertionError("nothing is loaded in this test");
    }

    @Override
    public AuthResult apply(long index, AuthRequest command, List<Mutation> watchBatch) {
      throw new AssertionError("nothing is managed in this test");
    }

    @Override
    public AccessView view() {
      return this;
    }

    @Override
    public boolean enabled() {
      return true;
    }

    @Override
    public long revision() {
      return 1;
    }

    @Override
    public @Nullable Reason check(Identity identity, Access access) {
      boolean allowed =
          identity.user().equals(name)
              && access instanceof Access.Read read
              && read.range().equals(readable);
      return allowed ? null : new Reason.PermissionDenied();
    }
  }
}
