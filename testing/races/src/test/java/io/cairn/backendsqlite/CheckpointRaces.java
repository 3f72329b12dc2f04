// SPDX-License-Identifier: Apache-2.0
package io.cairn.backendsqlite;

import static io.cairn.races.Threads.awaitIdle;
import static io.cairn.races.Threads.together;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.cairn.races.RaceTest;
import io.cairn.races.Threads;
import java.io.IOException;
import java.sql.SQLException;
import org.sqlite.SQLiteConfig;

final class CheckpointRaces {
  @RaceTest(schedules = 30)
  void checkpointNeverUsesAClosedConnection(Threads threads) throws IOException, SQLException {
    Checkpoints checkpoints =
        new Checkpoints(
            new Session(new SQLiteConfig().createConnection("jdbc:sqlite::memory:")),
            threads.directory());

    together(checkpoints::begin, checkpoints::truncate, checkpoints::close);
    awaitIdle();

    assertThatCode(checkpoints::requireWorking).doesNotThrowAnyException();
  }
}
