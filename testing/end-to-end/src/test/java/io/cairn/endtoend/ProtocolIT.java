// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.conformancetests.protocol.ProtocolExamination;
import io.cairn.conformancetests.report.Outcome;
import io.cairn.conformancetests.report.Report;
import io.cairn.conformancetests.report.RuleResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the protocol kit against Cairn and against etcd, the reference implementation. */
public final class ProtocolIT {
  private static final Path REPORTS = Path.of("target", "protocol");

  /** Rules that old versions of etcd break intermittently, because of a race. */
  private static final Set<String> BROKEN_IN_RARE_MOMENTS = Set.of("WATCH-11", "WATCH-16");

  @TempDir Path folder;

  @Concurrent
  @Test
  void defaultBackendSpeaksTheProtocol() throws Exception {
    examine("rocksdb");
  }

  @ParameterizedTest
  @ValueSource(strings = {"lmdb", "memory", "sqlite"})
  @Tag("soak")
  void otherBackendSpeaksTheProtocol(String backend) throws Exception {
    examine(backend);
  }

  private void examine(String backend) throws Exception {
    try (ServerProcess server =
        ServerProcess.start(ServerProcess.Kind.CAIRN, folder, "--backend", backend)) {
      Report report = new ProtocolExamination(List.of(server.endpoint())).run();

      keep(report, "cairn-" + backend);
      assertConformant(report);
      assertThat(report.results())
          .filteredOn(result -> result.outcome() == Outcome.EXPLAINED)
          .isEmpty();
    }
  }

  @Test
  @Tag("soak")
  void etcdDiffersOnlyWhereTheTableSaysSo() throws Exception {
    try (ServerProcess server = ServerProcess.start(ServerProcess.Kind.ETCD, folder)) {
      Report report = new ProtocolExamination(List.of(server.endpoint())).run();

      keep(report, "etcd");
      assertConformant(report);
      assertThat(report.results())
          .filteredOn(result -> result.outcome() == Outcome.EXPLAINED)
          .hasSizeLessThan(25);
      assertThat(report.results())
          .as("what the table says to differ, but does not")
          .filteredOn(result -> result.outcome() == Outcome.PASSED)
          .filteredOn(result -> !BROKEN_IN_RARE_MOMENTS.contains(result.rule().id()))
          .extracting(RuleResult::notes)
          .allSatisfy(notes -> assertThat(notes).isEmpty());
    }
  }

  /** Saves a report for later inspection. */
  public static void keep(Report report, String name) throws Exception {
    Files.createDirectories(REPORTS);
    Files.writeString(REPORTS.resolve(name + ".html"), report.toHtml());
    Files.writeString(REPORTS.resolve(name + ".json"), report.toJson());
  }

  /**
   * Asserts conformance. The message has only the verdict and the failures, to keep the build log
   * readable.
   */
  public static void assertConformant(Report report) {
    assertThat(report.conformant())
        .as("%s%n%s%n%s", report.verdict(), report.resultsWith(Outcome.FAILED), report.strays())
        .isTrue();
    assertThat(report.results())
        .filteredOn(result -> result.outcome() == Outcome.PASSED)
        .hasSizeGreaterThan(140);
  }
}
