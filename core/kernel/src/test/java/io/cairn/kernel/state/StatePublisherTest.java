// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.kernel.virtual.KernelWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class StatePublisherTest {
  private static final int WAITERS = 2000;

  @AutoClose private final KernelWorld world = new KernelWorld();
  private final State state = world.kernel().published().state();
  private final StatePublisher publisher = new StatePublisher(state);

  @Test
  void endedWaiterIsDroppedWithNoticeAndOthersGetTheState() {
    long index = state.appliedIndex() + 1;
    AtomicBoolean ended = new AtomicBoolean();
    List<String> events = new ArrayList<>();

    publisher.whenApplied(index, () -> false, _ -> events.add("applied"), () -> events.add("?"));
    publisher.whenApplied(index, ended::get, _ -> events.add("?"), () -> events.add("dropped"));
    ended.set(true);
    for (int i = 0; i < WAITERS; i++) {
      publisher.whenApplied(index, () -> true, _ -> {});
    }

    assertThat(events).containsExactly("dropped");
    assertThat(publisher.waiting()).isLessThan(WAITERS);
    publisher.publish(
        new State(
            state.revision(),
            index,
            state.appliedTerm(),
            state.compactRevision(),
            state.index(),
            state.recent(),
            state.store()));
    assertThat(events).containsExactly("dropped", "applied");
    assertThat(publisher.waiting()).isZero();
  }
}
