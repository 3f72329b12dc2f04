// SPDX-License-Identifier: Apache-2.0
package io.cairn.benchmarks.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.benchmarks.load.Workload.Operation;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests against a grpc-java server, which has an independent HTTP/2 implementation. */
@Tag("soak")
final class LoadGeneratorTest {
  /** Accepts calls and never responds. */
  private static final ServerInterceptor SILENT =
      new ServerInterceptor() {
        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
          return new ServerCall.Listener<>() {};
        }
      };

  private static final double SECONDS_MAX = 60;

  @ParameterizedTest
  @EnumSource
  void everyOperationCompletesAsOftenAsRequested(Operation operation) throws IOException {
    try (FakeStore store = new FakeStore()) {
      LoadResult result = count(store, Workload.of(operation, 50, 1_000), 5_000);

      assertThat(result.failed()).as(result.lastFailure()).isZero();
      assertThat(result.requests()).isEqualTo(5_000);
      assertThat(result.p50Micros()).isPositive().isLessThanOrEqualTo(result.p99Micros());
      assertThat(result.p99Micros()).isLessThanOrEqualTo(result.maxMicros());
      assertThat(result.generatorCpuSeconds()).isPositive();
      boolean writes =
          operation == Operation.PUT || operation == Operation.TXN || operation == Operation.CAS;
      assertThat(store.revision()).isEqualTo(writes ? 5_001 : 1);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 16_000, 16_384, 65_536, 1 << 20, 4 << 20})
  void valuesOfAnySizeArriveWhole(int valueBytes) throws IOException {
    // The flow-control windows are smaller than the values, so each value is sent in several parts.
    try (FakeStore store = new FakeStore(builder -> builder.initialFlowControlWindow(70_000))) {
      Workload puts = new Workload(Operation.PUT, 2, 8, 0, 10, valueBytes, 1, false, 0, 0);

      LoadResult written = count(store, puts, 40);
      LoadResult read = count(store, Workload.of(Operation.GET, 8, 10), 40);

      assertThat(written.failed()).as(written.lastFailure()).isZero();
      assertThat(written.requests()).isEqualTo(40);
      assertThat(store.lastValue().size()).isEqualTo(valueBytes);
      assertThat(read.failed()).as(read.lastFailure()).isZero();
      assertThat(read.requests()).isEqualTo(40);
    }
  }

  @Test
  void manyConnectionsShareTheRequests() throws IOException {
    try (FakeStore store = new FakeStore()) {
      Workload puts = new Workload(Operation.PUT, 200, 500, 0, 10, 16, 1, false, 0, 0);

      LoadResult result = count(store, puts, 3_000);

      assertThat(result.requests()).isEqualTo(3_000);
      assertThat(store.revision()).isEqualTo(3_001);
    }
  }

  @Test
  void timedRunMeasuresAfterWarmingUp() throws IOException {
    try (FakeStore store = new FakeStore();
        LoadGenerator generator = generator(store, Workload.of(Operation.PUT, 10, 100))) {
      LoadResult result = generator.run(0.2, 0.3);

      assertThat(result.failed()).isZero();
      assertThat(result.seconds()).isBetween(0.3, 30.0);
      assertThat(result.requests()).isLessThan(store.revision());
      assertThat(result.perSecond()).isEqualTo(result.requests() / result.seconds());
    }
  }

  @Test
  void silenceIsTheLongestTimeBetweenResponses() throws IOException {
    try (FakeStore store = new FakeStore()) {
      LoadResult result = count(store, Workload.of(Operation.PUT, 1, 100), 200);

      double millis = result.seconds() * 1000;
      assertThat(result.longestSilenceMillis()).isBetween(millis / 201, millis);
    }
  }

  @Test
  void serverThatNeverRespondsIsSilentThroughout() throws IOException {
    try (FakeStore store = new FakeStore(builder -> builder.intercept(SILENT));
        LoadGenerator generator = generator(store, Workload.of(Operation.PUT, 4, 100))) {
      LoadResult result = generator.run(0, 0.2);

      assertThat(result.requests()).isZero();
      assertThat(result.longestSilenceMillis()).isGreaterThanOrEqualTo(200);
    }
  }

  @Test
  void refusalsAreCountedWithErrorText() throws IOException {
    try (FakeStore store = new FakeStore()) {
      Workload puts = new Workload(Operation.PUT, 1, 4, 0, 10, 0, 1, false, 0, 0);

      LoadResult result = count(store, puts, 20);

      assertThat(result.requests()).isEqualTo(20);
      assertThat(result.failed()).isEqualTo(20);
      assertThat(result.lastFailure()).isEqualTo("status 3: no value");
    }
  }

  @Test
  void watchersSeeEveryPut() throws IOException {
    Workload puts = Workload.of(Operation.PUT, 4, 10);
    try (FakeStore store = new FakeStore();
        Selector selector = Selector.open();
        WatchConnection watchers =
            new WatchConnection(
                store.endpoints().getFirst(), selector, new RequestWriter(puts, 1), 7)) {
      while (watchers.created() < 7) {
        read(selector);
      }

      count(store, puts, 100);
      while (watchers.events() < 700) {
        read(selector);
      }

      assertThat(watchers.events()).isEqualTo(700);
      assertThat(watchers.ended()).isZero();
    }
  }

  @Test
  void watchersAreThereBeforeTheFirstPut() throws IOException {
    try (FakeStore store = new FakeStore();
        LoadGenerator generator =
            generator(store, Workload.of(Operation.PUT, 4, 10).watchedBy(7, 3))) {
      assertThat(store.watchers()).isEqualTo(7);

      LoadResult result = generator.runCount(500, SECONDS_MAX);

      assertThat(result.failed()).as(result.lastFailure()).isZero();
      // The last events may still be in flight.
      assertThat(result.events()).isLessThanOrEqualTo(7 * 500);
    }
  }

  @Test
  void limitOfTheServerIsReported() throws IOException {
    try (FakeStore store = new FakeStore(builder -> builder.maxConcurrentCallsPerConnection(3));
        FakeStore other = new FakeStore()) {
      Workload puts = Workload.of(Operation.PUT, 80, 10);

      assertThat(count(other, puts, 100).requests()).isEqualTo(100);
      assertThatThrownBy(() -> generator(store, puts))
          .isInstanceOf(IOException.class)
          .hasMessageContainingAll("only 3 ", "not 10");
    }
  }

  @Test
  void endOfTheServerEndsTheRun() throws IOException {
    FakeStore store = new FakeStore();
    try (LoadGenerator generator = generator(store, Workload.of(Operation.PUT, 8, 10))) {
      generator.runCount(10, SECONDS_MAX);
      store.close();

      assertThatThrownBy(() -> generator.runCount(1_000_000, SECONDS_MAX))
          .isInstanceOf(IOException.class);
    }
  }

  @Test
  void unreachableServerIsReported() throws IOException {
    // The socket is bound but not listening. No other process can take the port, and no connection
    // waits in a backlog.
    try (Socket deaf = new Socket()) {
      deaf.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      List<InetSocketAddress> endpoints = List.of((InetSocketAddress) deaf.getLocalSocketAddress());

      assertThatThrownBy(
              () -> new LoadGenerator(endpoints, Workload.of(Operation.PUT, 1, 1), null, _ -> {}))
          .isInstanceOf(ConnectException.class);
    }
  }

  @Test
  void progressIsPrintedEverySecond() throws IOException {
    List<String> lines = new ArrayList<>();
    try (FakeStore store = new FakeStore();
        LoadGenerator generator =
            new LoadGenerator(
                store.endpoints(), Workload.of(Operation.GET, 8, 10), null, lines::add)) {
      generator.run(0, 1.2);
    }

    assertThat(lines).isNotEmpty().first().asString().matches("measuring: [0-9]+ requests .*");
  }

  private static LoadResult count(FakeStore store, Workload workload, long count)
      throws IOException {
    try (LoadGenerator generator = generator(store, workload)) {
      return generator.runCount(count, SECONDS_MAX);
    }
  }

  private static LoadGenerator generator(FakeStore store, Workload workload) throws IOException {
    return new LoadGenerator(store.endpoints(), workload, null, _ -> {});
  }

  private static void read(Selector selector) throws IOException {
    selector.select(10);
    for (SelectionKey key : selector.selectedKeys()) {
      HttpConnection connection = (HttpConnection) key.attachment();
      connection.read();
      connection.flush();
    }
    selector.selectedKeys().clear();
  }
}
