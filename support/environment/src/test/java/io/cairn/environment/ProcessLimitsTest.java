// SPDX-License-Identifier: Apache-2.0
package io.cairn.environment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ProcessLimitsTest {
  private static final String HEAD =
      "Limit                     Soft Limit           Hard Limit           Units     ";

  @Test
  void limitInForceIsReadAndNotTheOneItMayBeRaisedTo() {
    List<String> limits =
        List.of(
            HEAD,
            "Max processes             63432                63432                processes ",
            "Max open files            1024                 524288               files     ");

    assertThat(ProcessLimits.openFiles(limits)).isEqualTo(1024);
  }

  @Test
  void missingLimitIsNone() {
    List<String> limits =
        List.of(HEAD, "Max open files            unlimited            unlimited            files");

    assertThat(ProcessLimits.openFiles(limits)).isEqualTo(Long.MAX_VALUE);
    assertThat(ProcessLimits.openFiles(List.of(HEAD))).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void jdkKnowsTheLimitWhereTheFileIsMissing(@TempDir Path empty) {
    assertThat(ProcessLimits.openFiles(empty.resolve("limits")))
        .isEqualTo(ProcessLimits.openFiles());
  }

  @Test
  void refusedThreadIsReportedAndOthersEnd() {
    List<Thread> made = new ArrayList<>();

    assertThatThrownBy(() ->
            ProcessLimits.requireThreads(
                3,
                task -> {
                  Thread thread = made.size() < 2 ? new Thread(task) : new Refused();
                  made.add(thread);
                  return thread;
                }))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContainingAll("only 2 more threads, but a member needs 3", "TasksMax");

    assertThat(made).hasSize(3).noneMatch(Thread::isAlive);
  }

  /** A thread that the system refuses to start. */
  private static final class Refused extends Thread {
    @Override
    public void start() {
      throw new OutOfMemoryError("unable to create native thread");
    }
  }
}
