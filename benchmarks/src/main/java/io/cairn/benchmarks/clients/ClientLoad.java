// SPDX-License-Identifier: Apache-2.0
package io.cairn.benchmarks.clients;

import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Measures one client library, and prints rows of a table. Each load runs twice to warm up, and
 * once to be measured.
 */
final class ClientLoad {
  private static final String PREFIX = "compare-clients/";
  private static final String VALUE = "v".repeat(256);
  private static final int KEYS = 1000;
  private static final int IN_FLIGHT = 64;
  private static final int WATCHES = 20;

  private final String library;
  private final Driver driver;

  private ClientLoad(String library, Driver driver) {
    this.library = library;
    this.driver = driver;
  }

  /**
   * The arguments are {@code cairn} or {@code jetcd}, the server's URL, and the number of requests
   * per load.
   */
  public static void main(String[] arguments) throws Exception {
    try (Driver driver =
        arguments[0].equals("jetcd")
            ? JetcdDriver.connect(arguments[1])
            : CairnDriver.connect(arguments[1])) {
      new ClientLoad(arguments[0], driver).run(Integer.parseInt(arguments[2]));
    }
  }

  private void run(int requests) throws Exception {
    long first = driver.clear(PREFIX) + 1;
    measure("puts, 64 in flight", () -> concurrently(requests, key -> driver.putAsync(key, VALUE)));
    measure("gets, 64 in flight", () -> concurrently(requests, driver::getAsync));
    measure("puts, one at a time", () -> serially(requests / 10, key -> driver.put(key, VALUE)));
    measure("gets, one at a time", () -> serially(requests / 10, driver::get));
    measure("past events, 20 watches", () -> events(first, requests, () -> 0));
    measure(
        "live events, 20 watches",
        () ->
            events(
                driver.clear(PREFIX) + 1,
                requests / 2,
                () -> concurrently(requests / 2, key -> driver.putAsync(key, VALUE))));
    driver.clear(PREFIX);
  }

  private void measure(String name, Callable<Integer> load) throws Exception {
    load.call();
    load.call();
    long cpuNanos = cpuNanos();
    long startNanos = System.nanoTime();
    int count = load.call();
    System.out.printf(
        Locale.ROOT,
        "| %s | %s | %.0f | %.1f |%n",
        name,
        library,
        count * 1e9 / (System.nanoTime() - startNanos),
        (cpuNanos() - cpuNanos) / 1e3 / count);
  }

  private int events(long revision, int each, Callable<Integer> writer) throws Exception {
    CountDownLatch missing = new CountDownLatch(each * WATCHES);
    List<Runnable> watches =
        Stream.generate(() -> driver.watch(PREFIX, revision, missing::countDown))
            .limit(WATCHES)
            .toList();
    writer.call();
    if (!missing.await(10, TimeUnit.MINUTES)) {
      throw new IllegalStateException(missing.getCount() + " events have not arrived");
    }
    watches.forEach(Runnable::run);
    return each * WATCHES;
  }

  private static int serially(int requests, Consumer<String> request) {
    for (int i = 0; i < requests; i++) {
      request.accept(PREFIX + i % KEYS);
    }
    return requests;
  }

  private static int concurrently(int requests, Function<String, CompletableFuture<?>> request)
      throws InterruptedException, ExecutionException {
    Semaphore slots = new Semaphore(IN_FLIGHT);
    CompletableFuture<Integer> result = new CompletableFuture<>();
    for (int i = 0; i < requests && !result.isDone(); i++) {
      slots.acquire();
      var _ =
          request
              .apply(PREFIX + i % KEYS)
              .whenComplete((_, failure) -> {
                if (failure != null) {
                  result.completeExceptionally(failure);
                }
                slots.release();
              });
    }
    slots.acquire(IN_FLIGHT);
    result.complete(requests);
    return result.get();
  }

  private static long cpuNanos() {
    return ProcessHandle.current().info().totalCpuDuration().orElseThrow().toNanos();
  }
}
