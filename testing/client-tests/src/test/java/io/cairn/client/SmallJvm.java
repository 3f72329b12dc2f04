// SPDX-License-Identifier: Apache-2.0
package io.cairn.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.harness.ChildProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * Applications that run with one processor and a small heap. Each fails by an exception, or does
 * not end.
 */
final class SmallJvm {
  private SmallJvm() {}

  /** Runs one of the programs in a new JVM. */
  static void run(String program, String url) throws IOException, InterruptedException {
    Path log = Path.of("target", "small-jvm-" + program + ".log");
    List<String> command =
        List.of(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:ActiveProcessorCount=1",
            "-Xmx96m",
            "-cp",
            System.getProperty("java.class.path"),
            SmallJvm.class.getName(),
            program,
            url);
    try (ChildProcess jvm = ChildProcess.start(command, log)) {
      assertThat(jvm.awaitExit(180)).as(jvm::tail).isZero();
    }
  }

  public static void main(String[] arguments) {
    CairnClient cairn =
        CairnClient.builder()
            .endpoints(arguments[1])
            .password("root", "secret")
            .timeout(Duration.ofMinutes(1))
            .connect();
    switch (arguments[0]) {
      case "busy" -> holdLockWhileBusy(cairn);
      case "backlog" -> readBacklog(cairn);
      default -> listUnevenValues(cairn);
    }
  }

  private static void holdLockWhileBusy(CairnClient cairn) {
    Thread.startVirtualThread(SmallJvm::computeForEver);
    var _ = cairn.watch(Keys.all(), _ -> computeForEver());
    Mirror other = cairn.mirror(Keys.all());
    Lock lock = cairn.lock("l", Duration.ofSeconds(6));
    CompletableFuture<Void> lost = lock.lost();

    cairn.put("clock", "", Duration.ofSeconds(7));
    other.sync();
    Await.until(() -> other.get("clock").isEmpty());
    assertThat(lock.isHeld()).isTrue();

    cairn.delete(Keys.prefix("l/"));
    lost.join();
  }

  /** With their previous values, these changes are one response of 140 MB to etcd. */
  private static void readBacklog(CairnClient cairn) {
    long first = cairn.put("k", "") + 1;
    IntStream.range(0, 140).forEach(_ -> cairn.put("k", new byte[500_000]));
    List<Long> seen = new CopyOnWriteArrayList<>();

    cairn.watch(Keys.key("k"), first, change -> seen.add(change.revision())).sync();

    assertThat(seen).isEqualTo(LongStream.range(first, first + 140).boxed().toList());
  }

  /** The small values make the pages grow, until one would hold all the large ones. */
  private static void listUnevenValues(CairnClient cairn) {
    IntStream.range(0, 224).forEach(i -> cairn.put("uneven/a" + i, ""));
    IntStream.range(0, 100).forEach(i -> cairn.put("uneven/b" + i, new byte[1_000_000]));

    assertThat(cairn.list(Keys.prefix("uneven/")).stream().map(Entry::key).distinct()).hasSize(324);
    cairn.delete(Keys.all());
  }

  private static void computeForEver() {
    while (!Thread.interrupted()) {
      Thread.onSpinWait();
    }
  }
}
