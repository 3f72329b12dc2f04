// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.fuzz;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.Jazzer;
import io.cairn.conformancetests.Seeds;
import io.cairn.endtoend.Concurrent;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs each fuzz target under Jazzer, in a process of its own. By default the seed and the number
 * of executions are fixed, so a commit always gives the same result.
 *
 * <p>{@code -Dcairn.fuzz.seconds=N} runs each target for that long with a fresh seed, and {@code
 * -Dcairn.fuzz.only=TEXT} selects the targets whose names contain the text. Logs and failing inputs
 * are kept in {@code target/fuzz}.
 */
@Concurrent
final class FuzzIT {
  private static final int SECONDS = Integer.getInteger("cairn.fuzz.seconds", 0);
  private static final String CLASS_PATH = System.getProperty("java.class.path");
  private static final Pattern PROGRESS =
      Pattern.compile("#(\\d+)\\s+(?:INITED|DONE)\\s+cov: (\\d+) ft: (\\d+)");

  /** The edit distance of "did you mean" would take most of the time if it were instrumented. */
  private static final String UNINSTRUMENTED = "io.cairn.server.config.NearestName";

  /**
   * Jazzer takes seconds to start, so runs with a fixed execution count overlap. A timed run gets
   * the whole machine.
   */
  private static final ExecutorService RUNS = Executors.newFixedThreadPool(SECONDS > 0 ? 1 : 2);

  /**
   * A fuzz target.
   *
   * @param module the module whose tests contain it
   * @param type its class name after {@code io.cairn.}
   * @param executions how many inputs a default run tries
   * @param guides class name patterns, separated by colons, of other code whose coverage counts
   */
  record Target(String module, String type, int executions, String guides) {
    @Override
    public String toString() {
      return type.substring(type.lastIndexOf('.') + 1);
    }
  }

  record Outcome(int exitCode, String log, Path directory) {}

  private static Stream<Target> targets() {
    return Stream.of(
            new Target("support/http2", "http2.Http2FuzzTarget", 5_000, ""),
            new Target("support/http2", "http2.HpackFuzzTarget", 30_000, ""),
            new Target("api-grpc", "apigrpc.wire.RequestFuzzTarget", 20_000, ""),
            new Target(
                "api-http", "apihttp.json.JsonFuzzTarget", 20_000, "com.google.gson.stream.*"),
            new Target("network-grpc", "networkgrpc.PeerFrameFuzzTarget", 30_000, ""),
            new Target("consensus-raft", "consensusraft.wire.RaftMessageFuzzTarget", 30_000, ""),
            new Target("core/kernel", "kernel.command.CommandFuzzTarget", 30_000, ""),
            new Target("core/restore", "restore.BackupFuzzTarget", 1_500, ""),
            new Target("tls", "tls.ChainFuzzTarget", 2_500, ""),
            new Target("core/server", "server.config.FlagFuzzTarget", 3_000, ""),
            new Target(
                "core/server", "server.config.ConfigFileFuzzTarget", 2_000, "org.snakeyaml.**"))
        .filter(target -> target.toString().contains(System.getProperty("cairn.fuzz.only", "")));
  }

  static List<Named<Future<Outcome>>> runs() {
    return targets()
        .map(target -> Named.of(target.toString(), RUNS.submit(() -> fuzz(target))))
        .toList();
  }

  @AfterAll
  static void endRuns() {
    RUNS.shutdownNow();
    RUNS.close();
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("runs")
  void parserHandlesEveryInput(Future<Outcome> run, TestReporter reporter) throws Exception {
    Outcome outcome = run.get();

    assertThat(outcome.exitCode())
        .withFailMessage("Jazzer failed; see %s%n%s", outcome.directory(), finding(outcome.log()))
        .isZero();
    List<MatchResult> progress = PROGRESS.matcher(outcome.log()).results().toList();
    assertThat(progress).as("the first and last statistics in %s", outcome.directory()).hasSize(2);
    assertThat(Long.parseLong(progress.getLast().group(3)))
        .as("coverage features, compared with those of the seeds")
        .isGreaterThan(Long.parseLong(progress.getFirst().group(3)));
    reporter.publishEntry("executions", progress.getLast().group(1));
    reporter.publishEntry("edges", progress.getLast().group(2));
  }

  /** Proves that Jazzer instruments this JDK's class files and that findings fail a run. */
  @Test
  @Tag("soak")
  void plantedBugIsFound() throws Exception {
    Outcome outcome =
        fuzz(new Target("testing/end-to-end", "endtoend.fuzz.PlantedFuzzTarget", 500_000, ""));

    assertThat(outcome.exitCode()).isNotZero();
    assertThat(finding(outcome.log())).contains("allocated bytes");
  }

  private static Outcome fuzz(Target target) throws IOException, InterruptedException {
    Path parent = Files.createDirectories(Path.of("target", "fuzz").toAbsolutePath());
    Path directory = Files.createTempDirectory(parent, target + "-");
    Files.createDirectory(directory.resolve(FuzzDriver.CORPUS));
    Files.createFile(directory.resolve("hosts"));
    Path log = directory.resolve("log");
    ProcessBuilder builder =
        new ProcessBuilder(command(target))
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile());
    // The locale decides which file names Java accepts in a configuration.
    builder.environment().put("LC_ALL", "C.UTF-8");
    Process process = builder.start();
    try {
      return new Outcome(process.waitFor(), Files.readString(log, ISO_8859_1), directory);
    } finally {
      process.destroyForcibly();
    }
  }

  private static List<String> command(Target target) {
    // Other modules' tests use the fixtures of the kernel.
    String classPath =
        String.join(
            File.pathSeparator, CLASS_PATH, testsOf(target.module()), testsOf("core/kernel"));
    String instrumented = "io.cairn.**" + (target.guides().isEmpty() ? "" : ":" + target.guides());
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx512m",
                "-XX:+UseSerialGC",
                "-XX:+EnableDynamicAgentLoading",
                "-Djdk.attach.allowAttachSelf=true",
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                // An empty hosts file keeps generated host names away from DNS.
                "-Djdk.net.hosts.file=hosts",
                "-D" + FuzzDriver.TARGET_PROPERTY + "=io.cairn." + target.type(),
                "-D" + FuzzDriver.CLASS_PATH_PROPERTY + "=" + classPath,
                "-cp",
                driverClassPath(),
                Jazzer.class.getName(),
                "--target_class=" + FuzzDriver.class.getName(),
                "--instrumentation_includes=" + instrumented,
                "--custom_hook_includes=" + instrumented,
                "--instrumentation_excludes=" + UNINSTRUMENTED,
                "--custom_hook_excludes=" + UNINSTRUMENTED,
                // The RSS limit is off, because Linux reports the parent's peak for a new process.
                // The heap limit still applies.
                "-rss_limit_mb=0",
                "-max_len=4096",
                "-timeout=120",
                "-reload=0",
                FuzzDriver.CORPUS));
    if (SECONDS > 0) {
      command.add("-max_total_time=" + SECONDS);
      command.add("-seed=" + (1 + Seeds.baseOfThisRun() % Integer.MAX_VALUE));
    } else {
      command.add(1, "-XX:TieredStopAtLevel=1");
      command.add("-runs=" + target.executions());
      command.add("-seed=1");
    }
    return command;
  }

  private static String testsOf(String module) {
    return Path.of("../..", module, "target", "test-classes").toAbsolutePath().toString();
  }

  /** Returns Jazzer's jars and the directory of {@link FuzzDriver}. */
  private static String driverClassPath() {
    return Stream.concat(
            Stream.of(CLASS_PATH.split(File.pathSeparator))
                .filter(entry -> Path.of(entry).getFileName().toString().startsWith("jazzer")),
            Stream.of(Path.of("target", "test-classes").toAbsolutePath().toString()))
        .collect(Collectors.joining(File.pathSeparator));
  }

  /** Returns the log starting at Jazzer's report, or the log's tail if there is no report. */
  private static String finding(String log) {
    int report = log.indexOf("== Java Exception");
    return log.substring(report >= 0 ? report : Math.max(0, log.length() - 4000));
  }
}
