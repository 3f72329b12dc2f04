// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.spi.consensus.ForcibleConsensus.Position;
import io.cairn.spi.network.PeerNetwork;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A removed member goes on voting only if it is told that the removal was requested. */
final class PeerAddressUpdaterTest {
  private static final Map<Object, Object> CAUSES =
      Map.of(2L, PeerNetwork.ON_REQUEST, 3L, "by a takeover");

  private final MemberRegistry registry = new MemberRegistry();
  private final Map<Object, Object> forgotten = new HashMap<>();
  private final PeerNetwork network =
      (PeerNetwork)
          Proxy.newProxyInstance(
              getClass().getClassLoader(),
              new Class<?>[] {PeerNetwork.class},
              (_, method, arguments) ->
                  method.getName().equals("forget")
                      ? forgotten.put(arguments[0], arguments[1])
                      : null);
  private final PeerAddressUpdater updater = new PeerAddressUpdater(network, 1, registry);

  @Test
  void removalsAreReportedWithTheirCauses() {
    registry.listen(updater);

    removeOneOnRequestAndOneByForce();

    assertThat(forgotten).containsAllEntriesOf(CAUSES);
  }

  @Test
  void startReportsTheCausesOfEarlierRemovals() {
    removeOneOnRequestAndOneByForce();

    updater.start(registry.membership(), List.of());

    assertThat(forgotten).containsAllEntriesOf(CAUSES);
  }

  private void removeOneOnRequestAndOneByForce() {
    for (long id = 1; id <= 3; id++) {
      apply(MemberChange.add(id, List.of("http://m" + id), false, 9));
    }
    apply(MemberChange.remove(2));
    apply(MemberChange.force(3, new ForcedRemoval(0, new Position(3, 20), 50, "http://m3")));
  }

  private void apply(MemberChange change) {
    assertThat(registry.apply(change.encode(), new ArrayList<>())).isNull();
  }
}
