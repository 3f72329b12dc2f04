// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.kernel.command.Command;
import io.cairn.kernel.command.CommandCodec;
import io.cairn.kernel.command.Feature;
import io.cairn.kernel.options.KernelOptions;
import io.cairn.kernel.request.PendingResult;
import io.cairn.kernel.virtual.KernelWorld;
import io.cairn.kernel.virtual.TestOptions;
import io.cairn.spi.auth.Identity;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.MaintenanceService.DowngradeAction;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests which features a cluster uses while members come, go and change their release. */
final class FeaturesTest {
  private static final List<Feature> ALL = List.of(Feature.values());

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
  void memberThatKnowsNoClusterUsesNone() {
    assertThat(usedBy(Membership.EMPTY)).isEmpty();
  }

  @Test
  void addedMemberSuspendsFeaturesUntilItAnnouncesThem() {
    assertThat(inUse()).isEqualTo(ALL);

    long learner = addLearner();
    assertThat(inUse()).isEmpty();

    publish(learner, Feature.announce("3.7.1", ALL));
    assertThat(inUse()).isEqualTo(ALL);
  }

  @Test
  void downgradedMemberSuspendsFeaturesUntilItIsRemoved() {
    long learner = addLearner();
    publish(learner, Feature.announce("3.7.1", ALL));

    publish(learner, "3.7.1");
    assertThat(inUse()).isEmpty();

    change(MemberChange.remove(learner));
    assertThat(inUse()).isEqualTo(ALL);
  }

  @Test
  void featuresAreIndependentAndUnknownOnesAreIgnored() {
    publish(addLearner(), "3.8.0+plugin-login.archive-timeline-two");

    assertThat(inUse()).containsExactly(Feature.PLUGIN_LOGIN);
  }

  @Test
  void announcementsArePartOfTheStoredState() {
    publish(addLearner(), "3.7.1+plugin-login");

    world.time.passMillis(1_000);

    try (StorageView view = world.engine().view()) {
      assertThat(usedBy(MemberRegistry.read(view))).containsExactly(Feature.PLUGIN_LOGIN);
    }
  }

  @Test
  void downgradeSuspendsFeaturesUntilItIsCancelled() {
    downgrade(DowngradeAction.ENABLE);
    world.crash(1);
    assertThat(inUse()).isEmpty();

    downgrade(DowngradeAction.CANCEL);
    assertThat(inUse()).isEqualTo(ALL);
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

  private List<Feature> inUse() {
    return usedBy(world.kernel().members().membership());
  }

  private static List<Feature> usedBy(Membership membership) {
    return Arrays.stream(Feature.values()).filter(membership::uses).toList();
  }
}
