// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.kernel.command.FeatureLevel;
import io.cairn.kernel.lease.LeaseRegistry;
import io.cairn.kernel.lease.LeaseRegistry.Lease;
import io.cairn.kernel.state.State;
import io.cairn.kernel.virtual.InlineConsensus;
import io.cairn.kernel.virtual.KernelWorld;
import io.cairn.kernel.virtual.NamedCallers;
import io.cairn.spi.auth.AccessView;
import io.cairn.spi.auth.Identity;
import io.cairn.spi.auth.LoginAuthenticator;
import io.cairn.spi.store.AuthRequest;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.PutRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Tests requests that arrive on another thread while an entry is being applied. */
final class BarriersTest {
  private final KernelWorld.Guard guard = NamedCallers.guard();
  @AutoClose private final KernelWorld world = new KernelWorld(() -> guard);

  // Like the read index of a single member, this one does not include the entry being applied.
  private final ReadBarrier barrier =
      new ReadBarrier(
          new InlineConsensus(KernelWorld.MEMBER, List.of()),
          world.kernel().published(),
          world.kernel().memberStatus());

  @Test
  void readThatFollowsTheEndOfALeaseIncludesTheDeletionOfItsKeys() {
    Bytes key = Bytes.utf8("lock");
    var _ = world.done(world.kernel().lease().grant(Caller.LOCAL, 1, 60));
    var _ =
        world.done(
            world
                .kernel()
                .kv()
                .put(Caller.LOCAL, new PutRequest(key, key, 1, false, false, false)));
    List<CompletableFuture<State>> reads = new ArrayList<>();
    world
        .kernel()
        .leases()
        .listen(
            new LeaseRegistry.Listener() {
              @Override
              public void revoked(long id) {
                reads.add(barrier.pass());
              }

              @Override
              public void granted(Lease lease) {}

              @Override
              public void checkpointed(Lease lease) {}
            });

    long deletion = world.done(world.kernel().lease().revoke(Caller.LOCAL, 1)).header().revision();

    assertThat(world.done(reads.getFirst()).revision()).isEqualTo(deletion);
  }

  @Test
  void tokenIsNotCheckedAgainstAViewFromBeforeItWasIssued() {
    world.raiseLevel(FeatureLevel.ACCESS_CONTROL);
    AccessView before = guard.access().view();
    var _ =
        world.done(
            world
                .kernel()
                .auth()
                .execute(Caller.LOCAL, new AuthRequest.UserAdd("ann", "pw", false)));
    TokenBarrier tokens =
        new TokenBarrier(
            (LoginAuthenticator) guard.authenticator(),
            guard.access(),
            world.kernel().published(),
            barrier,
            () -> 0);

    Identity identity = world.done(tokens.identify(NamedCallers.caller("ann"), before));

    assertThat(identity).isEqualTo(new Identity("ann", guard.access().view().revision()));
  }
}
