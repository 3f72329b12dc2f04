// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.doors;

import static io.cairn.endtoend.doors.EveryDoorIT.SECURE;
import static io.cairn.endtoend.doors.EveryDoorIT.WARNING;
import static io.cairn.endtoend.doors.ManualCluster.MEMBERS;
import static io.cairn.endtoend.doors.ManualCluster.block;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.endtoend.Eventually;
import io.cairn.endtoend.ServerProcess;
import io.cairn.endtoend.cluster.PreviousRelease;
import io.cairn.endtoend.manual.ManualPage;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** R7's page leaves the peer port open. An upgrade warns of it, and today's page closes it. */
final class ClosingThePeerPortIT {
  private static final String CLOSE = "Keep clients off the peer port";
  private static final Path CURRENT = ServerProcess.launcher();

  private final PreviousRelease release = new PreviousRelease("R7");
  private final AtomicBoolean isDone = new AtomicBoolean();

  @TempDir Path directory;
  private Path released;

  @BeforeEach
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void buildTheRelease() throws Exception {
    released = release.launcher();
  }

  @Test
  void clusterIsClosedUnderWrites() throws Exception {
    ManualPage before = ManualPage.read(release.sources().resolve("docs/operate/tls.md"));
    ManualPage page = ManualPage.read("operate/tls.md");
    String open = block(before, SECURE, "cairn --name");
    String variables = "cd certs\n" + block(page, SECURE, "export");
    String awaitHealth =
        variables.replace("etcdctl endpoint health", block(page, CLOSE, "endpoint health"));
    String probe = "cd certs\n" + block(page, CLOSE, "curl");
    try (ManualCluster cluster = new ManualCluster(directory)) {
      assertThat(cluster.run(released, block(before, SECURE, "--client root"))).isZero();
      assertThat(cluster.run(released, "cairnutl cert --client shop")).isZero();
      cluster.copyCertificates();
      cluster.startAll(released, open);
      cluster.doors(1).confineShop();
      assertThat(cluster.doors(1).listOpen()).anyMatch(door -> door.startsWith("peer Consensus"));
      List<Doors> all = MEMBERS.stream().map(cluster::doors).toList();
      FutureTask<Integer> writes = new FutureTask<>(() -> write(all));
      Thread.ofPlatform().daemon().start(writes);

      for (int number : MEMBERS) {
        cluster.restart(number, CURRENT, open);
        assertThat(cluster.run(CURRENT, awaitHealth)).isZero();
        assertThat(cluster.member(number).log()).containsOnlyOnce(WARNING);
      }
      assertThat(cluster.doors(1).consoleChecks()).contains("--peer-trusted-ca-file");
      assertThat(cluster.run(CURRENT, probe)).isZero();

      assertThat(cluster.run(CURRENT, block(page, CLOSE, "cairnutl cert"))).isZero();
      cluster.copyCertificates();
      for (int number : MEMBERS) {
        Eventually.holds(
            "the new certificate",
            Duration.ofMinutes(1),
            () -> cluster.member(number).log().contains("loaded changed TLS files"));
      }
      for (int number : MEMBERS) {
        cluster.restart(number, CURRENT, block(page, SECURE, "cairn --name"));
        assertThat(cluster.run(CURRENT, awaitHealth)).isZero();
        assertThat(cluster.member(number).log()).doesNotContain(WARNING);
      }
      isDone.set(true);

      int written = writes.get(2, TimeUnit.MINUTES);
      assertThat(cluster.run(CURRENT, probe)).isNotZero();
      for (Doors doors : all) {
        try (Visitor reader = new Visitor(doors.clientPort(), Optional.of(doors.root()))) {
          String count =
              "{'key':'%s','range_end':'%s','count_only':true}"
                  .formatted(base64("load/"), base64("load0"));
          assertThat(reader.call("Range", count, Map.of()))
              .contains("\"count\":\"" + written + "\"");
        }
        assertThat(doors.listOpen()).isEmpty();
      }
    } finally {
      isDone.set(true);
    }
  }

  /**
   * Puts one key after another, and returns their number. Each put must succeed at some member
   * within two rounds, which it cannot while the majority is down.
   */
  private int write(List<Doors> members) throws IOException {
    List<Visitor> clients = new ArrayList<>();
    try {
      for (Doors doors : members) {
        clients.add(new Visitor(doors.clientPort(), Optional.of(doors.root())));
      }
      int written = 0;
      for (int failures = 0; !isDone.get() || failures > 0; ) {
        String put = "{'key':'" + base64("load/" + written) + "'}";
        String outcome =
            clients.get((written + failures) % clients.size()).call("Put", put, Map.of());
        failures = outcome.startsWith("OK") ? 0 : failures + 1;
        written += failures == 0 ? 1 : 0;
        assertThat(failures).as(outcome).isLessThan(2 * clients.size());
      }
      return written;
    } finally {
      clients.forEach(Visitor::close);
    }
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
  }
}
