// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.consensusraft.core.Effects.Page;
import io.cairn.consensusraft.core.Effects.Persist;
import io.cairn.consensusraft.core.Entry;
import io.cairn.consensusraft.core.EntryKind;
import io.cairn.consensusraft.core.HardState;
import io.cairn.consensusraft.core.Input;
import io.cairn.consensusraft.fakes.ManualLane;
import io.cairn.consensusraft.wal.Wal;
import io.cairn.consensusraft.wal.WalIdentity;
import io.cairn.consensusraft.wal.WalOptions;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.TimeSource;
import io.cairn.spi.store.Bytes;
import io.cairn.virtualtime.VirtualDisk;
import io.cairn.virtualtime.VirtualLog;
import io.cairn.virtualtime.VirtualTime;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LogWorkTest {
  private static Persist persist(long token, int bytes) {
    Entry entry = Entry.of(token, 1, EntryKind.COMMAND, Bytes.of(new byte[bytes]));
    return new Persist(token, new HardState(1, 1, 0), null, 0, List.of(entry));
  }

  private static Wal open() throws IOException {
    return Wal.open(
        new VirtualDisk(),
        new WalOptions("member/wal", 8 << 20, 1),
        new WalIdentity(1, 1, 1),
        new ManualLane(),
        VirtualLog.SILENT,
        0);
  }

  private static LogWork workOn(Wal wal) {
    return workOn(wal, VirtualLog.SILENT, new VirtualTime(1));
  }

  private static LogWork workOn(Wal wal, EventLog events, TimeSource time) {
    return new LogWork(
        wal,
        events,
        (what, cause) -> new AssertionError(what, cause),
        null,
        time,
        new RaftMetrics());
  }

  /** A clock that advances at each reading. */
  private static final class SteppingTime implements TimeSource {
    private final long stepMillis;
    private long millis;

    SteppingTime(long stepMillis) {
      this.stepMillis = stepMillis;
    }

    @Override
    public long nanos() {
      millis += stepMillis;
      return millis * 1_000_000;
    }

    @Override
    public long wallMillis() {
      return millis;
    }
  }

  @ParameterizedTest
  @CsvSource({"1000, 0", "1001, 2"})
  void syncAboveOneSecondIsLoggedWhetherOrNotItOverlaps(long millis, int warnings)
      throws IOException {
    try (Wal wal = open()) {
      List<String> logged = new ArrayList<>();
      EventLog events = new VirtualLog(event -> logged.add(event.level() + " " + event.message()));
      LogWork log = workOn(wal, events, new SteppingTime(millis));

      log.enqueue(persist(1, 10));
      var _ = log.persist();
      log.enqueue(persist(2, 10));
      var _ = log.beginSync(0, 1).get();

      assertThat(logged).isEqualTo(Collections.nCopies(warnings, "WARN slow fdatasync"));
    }
  }

  @Test
  void pageThatATruncationOvertakesIsEmpty() throws IOException {
    try (Wal wal = open()) {
      LogWork log = workOn(wal);
      for (int index = 1; index <= 3; index++) {
        log.enqueue(persist(index, 10));
      }
      Entry replacement = Entry.of(2, 2, EntryKind.COMMAND, Bytes.EMPTY);

      log.enqueue(new Persist(4, new HardState(2, 0, 0), null, 2, List.of(replacement)));

      assertThat(log.page(new Page(7, 3, 100))).isEqualTo(new Input.Paged(7, 2, 0, List.of()));
    }
  }

  /** A leader stops sending and waits once too much data is unacknowledged. */
  @Test
  void longQueueIsReportedAsDurableInParts() throws IOException {
    try (Wal wal = open()) {
      LogWork log = workOn(wal);
      log.enqueue(persist(1, 10));
      log.enqueue(persist(2, 5 << 20));
      log.enqueue(persist(3, 5 << 20));
      log.enqueue(persist(4, 5 << 20));

      List<@Nullable Input> reports = new ArrayList<>();
      for (int i = 0; i < 4; i++) {
        reports.add(log.persist());
      }

      assertThat(reports)
          .containsExactly(new Input.Persisted(3), new Input.Persisted(4), null, null);
    }
  }
}
