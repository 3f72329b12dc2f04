// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.internal.ApiVersion;
import io.cairn.kernel.command.Command;
import io.cairn.kernel.command.CommandCodec;
import io.cairn.kernel.options.KernelOptions;
import io.cairn.kernel.request.PendingResult;
import io.cairn.kernel.virtual.KernelWorld;
import io.cairn.kernel.virtual.TestOptions;
import io.cairn.spi.auth.Identity;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.MaintenanceService.DowngradeAction;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests what a cluster knows of the versions that its members have published. */
final class AnnouncedVersionsTest {
  @AutoClose private final KernelWorld world = new KernelWorld(withRequestLimit(64));

  /** The limit is below the size of the announcement, which must be published all the same. */
  private static KernelOptions withRequestLimit(int bytes) {
    TestOptions options = new TestOptions();
    options.maxRequestBytes = bytes;
    return options.build();
  }

  @BeforeEach
  void foundTheCluster() {
    change(MemberChange.ofInitialMember(KernelWorld.MEMBER, "", List.of("http://127.0.0.1:2380")));
  }

  @Test
  void versionIsKnownFromItsAnnouncementUntilTheMemberIsRemoved() {
    long learner = addLearner();
    assertThat(versions()).containsExactly(ApiVersion.SERVER);

    publish(learner, "3.8.0+unknown");
    assertThat(versions()).containsExactlyInAnyOrder(ApiVersion.SERVER, "3.8.0+unknown");

    publish(learner, "3.7.2");
    assertThat(versions()).containsExactlyInAnyOrder(ApiVersion.SERVER, "3.7.2");

    change(MemberChange.remove(learner));
    assertThat(versions()).containsExactly(ApiVersion.SERVER);
  }

  @Test
  void announcementsArePartOfTheStoredState() {
    publish(addLearner(), "3.7.1+unknown");

    world.time.passMillis(1_000);

    try (StorageView view = world.engine().view()) {
      assertThat(MemberRegistry.read(view).releases())
          .extracting(Membership.Release::version)
          .contains("3.7.1+unknown");
    }
  }

  @Test
  void downgradeOutlastsACrashUntilItIsCancelled() {
    downgrade(DowngradeAction.ENABLE);
    world.crash(1);
    assertThat(membership().downgradeTarget()).startsWith("3.6");

    downgrade(DowngradeAction.CANCEL);
    assertThat(membership().downgradeTarget()).isEmpty();
  }

  private void downgrade(DowngradeAction action) {
    world.done(world.kernel().maintenance().downgrade(Caller.LOCAL, action, "3.6"));
  }

  private long addLearner() {
    change(MemberChange.add(77, List.of("http://127.0.0.2:2380"), true, 1));
    return 77;
  }

  private void change(MemberChange change) {
    world.consensus().proposeChange(change.encode(), new PendingResult<>(Bytes.EMPTY));
    world.time.run();
  }

  private void publish(long member, String version) {
    var attributes = new Command.MemberAttributes(member, "other", List.of(), version, 1);
    world.consensus().commit(CommandCodec.encode(1, Identity.ANONYMOUS, attributes));
  }

  private List<String> versions() {
    return membership().releases().stream().map(Membership.Release::version).toList();
  }

  private Membership membership() {
    return world.kernel().members().membership();
  }
}
