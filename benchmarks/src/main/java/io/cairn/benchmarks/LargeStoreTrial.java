// SPDX-License-Identifier: Apache-2.0
package io.cairn.benchmarks;

import io.cairn.benchmarks.Row.Kind;
import io.cairn.benchmarks.load.LargeStore;
import io.cairn.benchmarks.load.ProcessUsage;
import io.grpc.StatusRuntimeException;
import java.io.File;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/** Measures the processor time and the disk space of a large store that has lived. */
final class LargeStoreTrial implements Trial {
  private static final int WATCHED_REVISIONS = 400;
  private static final int SAMPLE_MILLIS = 20;

  /** Background work has ended when the directory has kept its size for this long. */
  private static final int CALM_MILLIS = 8000;

  @Override
  public List<Row> of(List<Row> rows) {
    return rows.stream().filter(row -> row.kind() == Kind.LARGE).toList();
  }

  @Override
  public void run(
      Contender contender, List<Row> rows, Settings settings, BiConsumer<Row, Sample> results)
      throws IOException, InterruptedException {
    for (Row row : rows) {
      try (ServerProcess server = ServerProcess.prepare(contender, settings)) {
        server.start();
        MemberProcess leader = server.leader();
        try (LargeStore store =
            new LargeStore(leader.endpoint(), row.size(), settings.randomPercent())) {
          measure(
              server,
              store,
              leader.data().toFile(),
              (kind, value) -> results.accept(row.as(kind), Sample.plain(value)));
        } catch (StatusRuntimeException | CompletionException e) {
          throw leader.failure(e.getMessage(), new IOException(e));
        }
        server.stop();
      }
    }
  }

  private static void measure(
      ServerProcess server, LargeStore store, File data, BiConsumer<Kind, Double> results)
      throws IOException, InterruptedException {
    store.fillAndAge();
    store.update(WATCHED_REVISIONS);
    awaitCalm(data, CompletableFuture.completedFuture(null));
    results.accept(Kind.LARGE, ProcessUsage.cpuSeconds(server.pids()));
    results.accept(Kind.LARGELIST, cpuSeconds(server, store::list));
    results.accept(
        Kind.LARGEWATCH, cpuSeconds(server, () -> store.resumeWatchers(WATCHED_REVISIONS)));
    double before = megabytes(data);
    results.accept(Kind.LARGEDISK, before);
    results.accept(
        Kind.LARGEPEAK,
        awaitCalm(data, CompletableFuture.runAsync(store::deleteHalf, Thread::startVirtualThread))
            / before);
    results.accept(Kind.LARGEHALF, megabytes(data));
  }

  private static double cpuSeconds(ServerProcess server, Runnable work) throws IOException {
    double before = ProcessUsage.cpuSeconds(server.pids());
    work.run();
    return ProcessUsage.cpuSeconds(server.pids()) - before;
  }

  /** Waits for {@code work} and what follows it, and returns the directory's peak size. */
  private static double awaitCalm(File data, CompletableFuture<?> work)
      throws InterruptedException {
    double peak = 0;
    double last = 0;
    for (int calmMillis = 0; calmMillis < CALM_MILLIS; calmMillis += SAMPLE_MILLIS) {
      double size = megabytes(data);
      peak = Math.max(peak, size);
      if (Math.abs(size - last) > 1 || !work.isDone()) {
        last = size;
        calmMillis = 0;
      }
      Thread.sleep(SAMPLE_MILLIS);
    }
    work.join();
    return peak;
  }

  /** Unlike {@code du}, this tolerates files that vanish meanwhile. */
  private static double megabytes(File file) {
    File[] files = file.listFiles();
    return files == null
        ? file.length() / (double) (1 << 20)
        : Stream.of(files).mapToDouble(LargeStoreTrial::megabytes).sum();
  }
}
