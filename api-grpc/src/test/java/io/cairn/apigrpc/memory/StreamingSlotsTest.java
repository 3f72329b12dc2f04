// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.spi.store.StoreException;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests how calls with long responses acquire and wait for slots, in virtual time. */
final class StreamingSlotsTest {

  private static final long STALLED_MILLIS = 1000;

  private final EmbeddedChannel channel = new EmbeddedChannel();
  private final StreamingSlots streamingSlots = new StreamingSlots(2, STALLED_MILLIS);
  private final List<String> heard = new ArrayList<>();

  StreamingSlotsTest() {
    channel.freezeTime();
  }

  @AfterEach
  void close() {
    var _ = channel.close();
  }

  private StreamingSlots.Slot waiting(String name) {
    StreamingSlots.Slot slot = streamingSlots.open(channel.eventLoop());
    var _ =
        slot.await()
            .whenComplete((there, refusal) ->
                heard.add(
                    name
                        + " "
                        + (refusal instanceof StoreException store
                            ? store.reason().getClass().getSimpleName()
                            : "begins")));
    return slot;
  }

  private StreamingSlots.Slot sending(String name) {
    StreamingSlots.Slot slot = waiting(name);
    slot.sending(() -> heard.add(name + " is cut off"));
    return slot;
  }

  private void pass(long millis) {
    channel.advanceTimeBy(millis, TimeUnit.MILLISECONDS);
    channel.runScheduledPendingTasks();
  }

  @Test
  void callsBeyondSlotsWait() {
    StreamingSlots.Slot first = waiting("first");
    StreamingSlots.Slot second = waiting("second");
    waiting("third");
    waiting("fourth");
    assertThat(heard).containsExactly("first begins", "second begins");

    second.end();
    first.end();

    assertThat(heard)
        .containsExactly("first begins", "second begins", "third begins", "fourth begins");
  }

  @Test
  void endedCallLeavesQueue() {
    StreamingSlots.Slot first = waiting("first");
    waiting("second");
    StreamingSlots.Slot third = waiting("third");
    waiting("fourth");

    third.end();
    third.end();
    first.end();

    assertThat(heard)
        .containsExactly("first begins", "second begins", "third CallCanceled", "fourth begins");
  }

  @Test
  void callThatHasEndedHasNoTurn() {
    StreamingSlots.Slot gone = streamingSlots.open(channel.eventLoop());
    gone.end();

    var late = gone.await();
    waiting("first");
    waiting("second");

    assertThat(late).isCompletedExceptionally();
    assertThat(heard).containsExactly("first begins", "second begins");
  }

  @Test
  void stalledClientIsCutOffWithWaiters() {
    sending("stalled");
    StreamingSlots.Slot reading = sending("reading");
    waiting("third");

    for (int i = 0; i < 5; i++) {
      pass(STALLED_MILLIS / 2);
      reading.progressed();
    }

    assertThat(heard)
        .startsWith("stalled begins", "reading begins", "stalled is cut off")
        .doesNotContain("reading is cut off");
  }

  @Test
  void stalledClientIsNotCutOffWithoutWaiters() {
    sending("first");
    sending("second");

    pass(100 * STALLED_MILLIS);

    assertThat(heard).containsExactly("first begins", "second begins");
  }

  @Test
  void callThatHasNotBegunSendingIsNotCutOff() {
    waiting("reading from the disk");
    waiting("so");
    waiting("third");

    pass(10 * STALLED_MILLIS);

    assertThat(heard).containsExactly("reading from the disk begins", "so begins");
  }

  @Test
  void callsBeyondQueueAreRefused() {
    for (int i = 0; i < 2 + Budget.WAITING_MAX; i++) {
      waiting("one");
    }

    waiting("too late");

    assertThat(heard).containsExactly("one begins", "one begins", "too late ResponsesExhausted");
  }
}
