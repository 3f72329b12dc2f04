// SPDX-License-Identifier: Apache-2.0
package io.cairn.races;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.openjdk.jcstress.Main;
import org.openjdk.jcstress.infra.Status;
import org.openjdk.jcstress.infra.collectors.DiskReadCollector;
import org.openjdk.jcstress.infra.collectors.InProcessCollector;
import org.openjdk.jcstress.infra.collectors.TestResult;
import org.openjdk.jcstress.infra.grading.ReportUtils;
import org.openjdk.jcstress.infra.runners.TestList;

/**
 * Runs the classes named {@code *Stress} under jcstress, which needs two processors. By default
 * each test runs briefly in one JVM. {@code -Dcairn.stress.millis=N} runs it for that long with
 * each combination of compilers.
 */
final class StressRun {
  private static final int MILLIS = Integer.getInteger("cairn.stress.millis", 0);

  @Test
  void onlyThePlantedRaceIsFound() throws Exception {
    Path directory = Files.createTempDirectory(Path.of("target").toAbsolutePath(), "jcstress");

    List<TestResult> results = ReportUtils.mergedByName(run(directory));

    assertThat(results)
        .as("the results in %s", directory)
        .allMatch(result -> result.status() == Status.NORMAL && result.getTotalCount() > 0)
        .map(TestResult::getName)
        .containsExactlyInAnyOrderElementsOf(TestList.tests());
    assertThat(results)
        .filteredOn(result -> !result.grading().isPassed)
        .map(TestResult::getName)
        .as("the failures in %s", directory)
        .containsExactly(PlantedStress.class.getName());
  }

  private static Collection<TestResult> run(Path directory) throws Exception {
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName()));
    command.addAll(List.of("-m", "quick", "-c", "2", "-af", "NONE", "-iters", "1"));
    command.addAll(List.of("-jvmArgs", "-XX:+UseSerialGC", "-pth", "false", "-strideCount", "4"));
    command.addAll(
        MILLIS > 0
            ? List.of("-time", String.valueOf(MILLIS))
            : List.of("-time", "500", "-sc", "false"));
    Process process =
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("log").toFile())
            .start();
    try {
      process.waitFor(); // The planted race always makes the exit code 1.
    } finally {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
    }
    InProcessCollector results = new InProcessCollector();
    try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "*.bin.gz")) {
      for (Path file : files) {
        DiskReadCollector reader = new DiskReadCollector(file.toString(), results);
        reader.dump();
        reader.close();
      }
    }
    return results.getTestResults();
  }
}
