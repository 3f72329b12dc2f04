// SPDX-License-Identifier: Apache-2.0
package io.cairn.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.distribution.EmbeddedServer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * An embedded client and three connected ones run a {@link RandomProgram} each on one member. The
 * seed fixes the programs, but not the timing of their threads.
 */
final class RandomProgramsIT {
  @ParameterizedTest(name = "-Dcairn.seed={0}")
  @MethodSource("io.cairn.conformancetests.Seeds#ofThisRun")
  void claimsAgreeWithTheStore(long seed, @TempDir Path directory) throws Exception {
    List<AutoCloseable> resources = new ArrayList<>();
    try (EmbeddedServer member = Members.start(directory);
        ExecutorService threads = Executors.newCachedThreadPool()) {
      Random seeds = new Random(seed);
      StoreHistory history = new StoreHistory(member.client());
      Queue<RandomProgram.Holder> holders = new ConcurrentLinkedQueue<>();
      List<RandomProgram> programs = new ArrayList<>();
      for (String name : List.of("embedded", "a", "b", "c")) {
        Relay relay = new Relay(member.clientUrl());
        CairnClient cairn =
            programs.isEmpty()
                ? CairnClient.of(member.store())
                : CairnClient.builder()
                    .endpoints(relay.url())
                    .timeout(Duration.ofSeconds(30))
                    .connect();
        resources.addAll(List.of(cairn, relay));
        programs.add(new RandomProgram(name, cairn, relay, history, holders, seeds.nextLong()));
      }

      for (Future<?> run :
          programs.stream().map(program -> threads.submit(program::run)).toList()) {
        run.get();
      }
      programs.forEach(RandomProgram::settle);

      long last = history.revision();
      history.record();
      programs.forEach(program -> program.check(last));
      assertThat(holders).isNotEmpty();
    } finally {
      for (AutoCloseable resource : resources) {
        resource.close();
      }
    }
  }
}
