// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.audit;

import static io.cairn.races.Threads.awaitIdle;
import static io.cairn.races.Threads.together;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.races.RaceTest;
import io.cairn.races.Threads;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;

final class AuditRaces {
  private final ByteArrayOutputStream file = new ByteArrayOutputStream();

  @RaceTest(lanes = "audit")
  void everyRecordIsWrittenOnce(Threads threads) throws IOException {
    AuditLog log = new AuditLog(file, threads.lane("audit"), Threads.LOG, 1 << 20);

    together(() -> add(log, "First"), () -> add(log, "First"));
    awaitIdle();
    assertThat(file.toString(UTF_8)).hasLineCount(2);

    add(log, "Second");
    add(log, "Third");
    log.close();
    assertThat(file.toString(UTF_8)).hasLineCount(4).containsSubsequence("Second", "Third");
  }

  private static void add(AuditLog log, String call) {
    log.add(new AuditRecord(0, "", "", call, List.of(), null, "OK"), AuditLog.Priority.USER);
  }
}
