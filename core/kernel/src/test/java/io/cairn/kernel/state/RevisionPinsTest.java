// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.kernel.virtual.KernelWorld;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.CompactRequest;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.StoreException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class RevisionPinsTest {
  private static final int HELD_BYTES_MAX = 10_000;

  @AutoClose private final KernelWorld world = new KernelWorld();
  private final RevisionPins pins =
      new RevisionPins(world.kernel().published(), world.time, HELD_BYTES_MAX);

  @Test
  void compactionFreesUpToTheOldestPin() {
    puts(10, 1);
    RevisionPins.Pin older = pins.pin(4);
    RevisionPins.Pin newer = pins.pin(7);

    long both = pins.freeable(9, false);
    older.close();
    long one = pins.freeable(9, false);
    long belowIt = pins.freeable(5, false);
    newer.close();

    assertThat(both).isEqualTo(4);
    assertThat(one).isEqualTo(7);
    assertThat(belowIt).isEqualTo(5);
    assertThat(pins.freeable(9, false)).isEqualTo(9);
  }

  @Test
  void snapshotRevokesOlderPinsAndServesTheirRetries() {
    puts(10, 1);
    RevisionPins.Pin before = pins.pin(4);

    State old = world.kernel().published().state();

    pins.install(
        new State(
            old.revision(),
            old.appliedIndex(),
            old.appliedTerm(),
            7,
            old.index(),
            old.recent(),
            old.store()));

    assertThat(before.isKept()).isFalse();
    assertThatThrownBy(() -> pins.pin(6)).isInstanceOf(StoreException.class);
    assertThat(pins.pinAll().revision()).isEqualTo(7);
    assertThat(pins.pin(7).isKept()).isTrue();
    assertThat(pins.freeable(9, false)).isEqualTo(7);
  }

  @Test
  void pinIsGivenUpWhenItHasHeldRecordsForTooLong() {
    puts(10, 1);
    RevisionPins.Pin pin = pins.pin(4);
    world.time.passMillis(2 * RevisionPins.HELD_MILLIS_MAX);

    long whenOvertaken = pins.freeable(9, false);
    world.time.passMillis(RevisionPins.HELD_MILLIS_MAX - 1);
    long then = pins.freeable(9, false);
    pin.check();
    world.time.passMillis(1);

    assertThat(whenOvertaken).isEqualTo(4);
    assertThat(then).isEqualTo(4);
    assertThat(pins.freeable(9, false)).isEqualTo(9);
    assertThatThrownBy(pin::check).isInstanceOf(StoreException.class);
  }

  @Test
  void pinIsGivenUpWhenTooMuchIsWrittenMeanwhile() {
    puts(10, 1);
    RevisionPins.Pin pin = pins.pin(4);
    long before = pins.freeable(9, false);

    puts(1, HELD_BYTES_MAX / 2);
    long then = pins.freeable(9, false);
    puts(1, HELD_BYTES_MAX / 2);

    assertThat(before).isEqualTo(4);
    assertThat(then).isEqualTo(4);
    assertThat(pins.freeable(9, false)).isEqualTo(9);
    assertThatThrownBy(pin::check).isInstanceOf(StoreException.class);
  }

  @Test
  void compactedRevisionIsNotPinned() {
    puts(10, 1);
    var _ = world.kernel().kv().compact(Caller.LOCAL, new CompactRequest(6, false));

    assertThatThrownBy(() -> pins.pin(5)).isInstanceOf(StoreException.class);
    assertThat(pins.pin(6).revision()).isEqualTo(6);
  }

  private void puts(int count, int valueBytes) {
    for (int i = 0; i < count; i++) {
      PutRequest request = PutRequest.of(Bytes.utf8("key"), Bytes.of(new byte[valueBytes]));
      world.done(world.kernel().kv().put(Caller.LOCAL, request));
    }
  }
}
