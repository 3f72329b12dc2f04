// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.internal.Scale;
import io.cairn.simulator.RunSeeds;
import io.cairn.simulator.command.CairnSim;
import io.cairn.simulator.load.Mix;
import io.cairn.simulator.parts.Knobs;
import java.io.IOException;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Whole clusters under faults. */
final class SimulationTest {
  /** Returns only a few seeds. The {@code ci} profile and the {@code ci} command run many more. */
  static Stream<Long> seeds() {
    return RunSeeds.with(4);
  }

  static Stream<String> schedules() throws IOException, URISyntaxException {
    URL directory = SimulationTest.class.getResource("/schedules");
    assertThat(directory).isNotNull();
    try (Stream<Path> files = Files.list(Path.of(directory.toURI()))) {
      return files.map(file -> file.getFileName().toString()).sorted().toList().stream();
    }
  }

  @ParameterizedTest(name = "-Dcairn.seed={0}")
  @MethodSource("seeds")
  void promisesHold(long seed) {
    Outcome outcome = Simulation.run(Swarm.plan(seed));

    assertThat(outcome.violations()).as("seed %s", seed).isEmpty();
  }

  /**
   * Each schedule is a regression test. Its first line describes the invariant violation that it
   * covers.
   */
  @ParameterizedTest(name = "{0}")
  @MethodSource("schedules")
  @Tag("soak")
  void formerFailuresStayFixed(String name) throws IOException, URISyntaxException {
    URL file = SimulationTest.class.getResource("/schedules/" + name);
    assertThat(file).isNotNull();

    Outcome outcome = Simulation.run(Plan.parse(Files.readAllLines(Path.of(file.toURI()))));

    assertThat(outcome.violations()).isEmpty();
  }

  /** A short version of {@code cairn-sim watchers}. */
  @Test
  @Tag("slow")
  void watchersReceiveEverythingWhileOthersNeverRead() {
    Outcome outcome = Simulation.run(Swarm.watchers(1, 2, 60));

    assertThat(outcome.violations()).isEmpty();
    assertThat(outcome.reached())
        .containsKeys(
            "clients that read: IDLE",
            "clients that read: PROMPT",
            "clients that read: SLOW",
            "clients that read: STOPPING",
            "clients that stopped reading",
            "progress notifications to a stream",
            "progress notifications to a watcher",
            "watchers cancelled by clients");
  }

  @Test
  @Tag("soak")
  void leasesLiveLongEnoughToBeCheckpointedWhileLeadersArePaused() {
    Outcome outcome = Simulation.run(Swarm.leases(1));

    assertThat(outcome.violations()).isEmpty();
    assertThat(outcome.reached())
        .containsKeys("lease checkpoints reset", "fault pause", "leases checkpointed");
  }

  @Test
  @Tag("slow")
  void reducedScaleReachesWhatNeedsMinutesAndGigabytesInProduction() {
    List<Fault.Timed> absences = new ArrayList<>();
    for (long at = 1_000; at < 20_000; at += 2_000) {
      absences.add(new Fault.Timed(at, new Fault.Crash(3, false)));
      absences.add(new Fault.Timed(at + 1_500, new Fault.Restart(3)));
    }
    Knobs knobs =
        new Knobs(
                50, 500, 0, 10, 2_000, 4, 0, 10, 2_000, 30, 20_000, 5_000, 1_000, 3_000, 0, 1_000,
                500, 0)
            .withShortLog();
    Mix mix =
        new Mix(
            EnumSet.of(Mix.Kind.PUT, Mix.Kind.RANGE, Mix.Kind.LEASE), 12, 4_000, Mix.LEASE_SECONDS);

    List<String> paths =
        List.of(
            "range streams continued",
            "ranges read twice",
            "borrowed cache in use",
            "snapshots installed with a checkpointed lease");

    // Only some seeds reach the last path, and any change of timing decides anew which.
    Set<String> reached = new TreeSet<>();
    for (long seed = 1; seed <= 20 && !reached.containsAll(paths); seed++) {
      Outcome outcome =
          Simulation.run(
              new Plan(
                  seed, 3, 2, 0, 0, false, 20_000, knobs, new Scale(2, 256, 300), mix, absences));
      assertThat(outcome.violations()).isEmpty();
      reached.addAll(outcome.reached().keySet());
    }

    assertThat(reached).containsAll(paths);
  }

  @Test
  void watchersOfUsersAreRefusedAndLoseTheirPermission() {
    Plan drawn = Swarm.shortPlan(1, 1).withFaults(List.of()).withUsers(true);

    Outcome outcome = Simulation.run(drawn.withLoad(2, 8, drawn.mix().slower(4)));

    assertThat(outcome.violations()).isEmpty();
    assertThat(outcome.reached())
        .containsKeys("watchers refused", "watchers that lost their permission");
  }

  @Test
  void aPlanSurvivesBeingWrittenAndRead() {
    for (long seed = 1; seed <= 50; seed++) {
      Plan plan = Swarm.planWithParts(seed);

      assertThat(Plan.parse(plan.format())).isEqualTo(plan);
    }
  }

  /** Dependence on hash map order or memory addresses shows only across processes. */
  @Test
  @Tag("soak")
  void seedRepeatsRunInAnotherProcess() throws IOException, InterruptedException {
    List<String> seeds = List.of("3", "5", "9");
    List<String> here = new ArrayList<>();
    for (String seed : seeds) {
      long hash = Simulation.run(Swarm.planWithParts(Long.parseLong(seed))).hash();
      here.add(seed + " " + Long.toHexString(hash));
    }

    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(
        List.of(
            "--enable-native-access=ALL-UNNAMED",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-cp",
            System.getProperty("java.class.path"),
            CairnSim.class.getName(),
            "hash"));
    command.addAll(seeds);
    Process other = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(other.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

    assertThat(other.waitFor()).as(output).isZero();
    assertThat(output.lines().toList()).isEqualTo(here);
  }

  /** Password salts and tokens are random, but derived from the seed. */
  @Test
  @Tag("soak")
  void seedRepeatsRunWithUsers() {
    Plan plan = Swarm.shortPlan(4, 3).withUsers(true);

    Outcome once = Simulation.run(plan);

    assertThat(once.reached()).containsKeys("logins", "log: changed a password of a user");
    assertThat(Simulation.run(plan).hash()).isEqualTo(once.hash());
  }

  @Test
  void aPlanIsMadeSmallerWhileItStillFails() {
    Plan plan = Swarm.plan(20);
    Fault.Timed culprit = plan.faults().get(plan.faults().size() / 2);

    Plan smallest =
        Minimizer.minimize(
            plan, candidate -> candidate.faults().contains(culprit), 10_000, _ -> {});

    assertThat(smallest.faults()).containsExactly(culprit);
    assertThat(smallest.clients()).isEqualTo(1);
    assertThat(smallest.watchers()).isZero();
  }
}
