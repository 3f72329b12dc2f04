// SPDX-License-Identifier: Apache-2.0
package io.cairn.races;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cairn.conformancetests.Seeds;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import kotlin.Unit;
import org.pastalab.fray.core.TestRunner;
import org.pastalab.fray.core.command.Configuration;
import org.pastalab.fray.core.command.ExecutionInfo;
import org.pastalab.fray.core.command.LambdaExecutor;
import org.pastalab.fray.core.command.NetworkDelegateType;
import org.pastalab.fray.core.command.SystemTimeDelegateType;
import org.pastalab.fray.core.randomness.ControlledRandom;
import org.pastalab.fray.core.randomness.ControlledRandomProvider;
import org.pastalab.fray.core.scheduler.PCTScheduler;
import org.pastalab.fray.core.scheduler.POSScheduler;
import org.pastalab.fray.core.scheduler.Scheduler;

/** Runs a scenario under Fray. Unlike Fray's JUnit extension, it takes a seed and never skips. */
final class ScheduleSearch {
  private static final long SEED = Seeds.ofThisRun().findFirst().orElseThrow();

  private ScheduleSearch() {}

  /**
   * Throws at the first schedule that fails. Returns the names of the lanes that have run a task.
   */
  static Set<String> run(int schedules, Consumer<Threads> scenario) {
    Set<String> lanes = new TreeSet<>();
    Random random = new Random(SEED);
    int steps = 0;
    for (int i = 0; i < schedules; i++) {
      var choices =
          new ControlledRandom(new ArrayList<>(), new ArrayList<>(), new Random(random.nextLong()));
      // Partial order sampling interleaves finely. Probabilistic concurrency testing suspends a
      // thread until the others block; a long scenario needs more such points than the usual three.
      Scheduler scheduler =
          i % 3 == 2
              ? new POSScheduler(choices)
              : new PCTScheduler(choices, 3 + steps / (i % 3 == 0 ? 100 : 20), steps);
      Throwable failure =
          new Attempt().run(runnerOf(scheduler, () -> new Threads(lanes).run(scenario)));
      if (failure != null) {
        throw new AssertionError("schedule " + i + " of -Dcairn.seed=" + SEED + " failed", failure);
      }
      if (scheduler instanceof PCTScheduler counted) {
        steps = Math.max(steps, counted.getCurrentStep());
      }
    }
    return lanes;
  }

  private static TestRunner runnerOf(Scheduler scheduler, Runnable scenario) {
    var executor =
        new LambdaExecutor(() -> {
          scenario.run();
          return Unit.INSTANCE;
        });
    // Fray prints a line per schedule to the stream that it finds here. Its log file has them too.
    PrintStream out = System.out;
    System.setOut(new PrintStream(OutputStream.nullOutputStream(), false, UTF_8));
    try {
      return new TestRunner(
          new Configuration(
              new ExecutionInfo(
                  executor,
                  /* ignoreUnhandledExceptions= */ false,
                  /* interleaveMemoryOps= */ false,
                  /* maxScheduledStep= */ -1),
              Path.of("target", "fray", "report"),
              /* iter= */ 1,
              /* timeout= */ Integer.MAX_VALUE,
              scheduler,
              new ControlledRandomProvider(),
              /* fullSchedule= */ false,
              /* exploreMode= */ false,
              /* noExitWhenBugFound= */ true,
              /* isReplay= */ true,
              /* noFray= */ false,
              /* dummyRun= */ false,
              NetworkDelegateType.NONE,
              SystemTimeDelegateType.MOCK,
              /* virtualTimeDelta= */ 1_000_000,
              /* ignoreTimedBlock= */ true,
              /* sleepAsYield= */ false,
              /* resetClassLoader= */ false,
              /* redirectStdout= */ false,
              /* abortThreadExecutionAfterMainExit= */ false,
              /* resolveRacingOperationStackTraceHash= */ false,
              /* timelineCoverageType= */ null));
    } finally {
      System.setOut(out);
    }
  }
}
