// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.endtoend.Eventually;
import io.cairn.endtoend.FullyOptimized;
import io.cairn.endtoend.GrpcClient;
import io.cairn.endtoend.ServerProcess;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Idle clients, which watch but never read, must not affect other clients. Active watchers receive
 * every event once and in order, put latency is unchanged, and the server stays within its memory
 * budget.
 *
 * <p>The default sizes suit a build. {@code -Dcairn.watch.clients} and {@code
 * -Dcairn.watch.seconds} turn this into a load test. The test prints its measurements.
 */
@Tag("soak")
@FullyOptimized
final class IdleWatchersIT {
  private static final int CLIENTS = Integer.getInteger("cairn.watch.clients", 200);
  private static final int IDLE = CLIENTS / 4;
  private static final int READERS = CLIENTS - IDLE;

  /** Each round writes for the same duration with and without idle watchers. */
  private static final int ROUNDS = 2;

  private static final int SECONDS = Integer.getInteger("cairn.watch.seconds", 4);

  /** The interval between puts of large values. Every reader receives each of these values. */
  private static final long LARGE_MILLIS = 5L * CLIENTS;

  /** The maximum factor by which idle watchers may increase the 99th percentile of put latency. */
  private static final double SLOWER_MAX = 1.5;

  /**
   * The latency allowance for a busy machine. A put that was blocked by an idle client would exceed
   * it.
   */
  private static final double NOISE_MILLIS = SECONDS >= 60 ? 5 : 2_000;

  /** The smallest permitted memory budget. */
  private static final int MEGABYTES = 256;

  /** The number of idle watchers that catch up at the end of the test. */
  private static final int LATE = 5;

  private static final int LARGE_BYTES = 1_000_000;

  private static final int SMALL_BYTES = 100;
  private static final int WINDOW_BYTES = 65_535;
  private static final Duration CATCH_UP_MAX = Duration.ofMinutes(5);

  @TempDir Path folder;

  private final EventLoopGroup loops =
      new MultiThreadIoEventLoopGroup(2, NioIoHandler.newFactory());

  @Test
  void idleWatchersTakeNothingFromOthers() throws Exception {
    List<Long> alone = new ArrayList<>();
    List<Long> beside = new ArrayList<>();
    try (ServerProcess server =
            ServerProcess.start(
                ServerProcess.Kind.CAIRN, folder, "--memory-budget", MEGABYTES + "M");
        GrpcClient writer = new GrpcClient("127.0.0.1", server.port())) {
      List<SequenceWatcher> readers =
          watchers(server, READERS, writer.putZeros("key", SMALL_BYTES) + 1);
      readers.forEach(SequenceWatcher::read);

      var _ = write(writer); // Warms up the server and the clients.
      for (int i = 0; i < ROUNDS; i++) {
        alone.addAll(write(writer));
        awaitAll(readers, writer.putZeros("key", SMALL_BYTES));
        List<SequenceWatcher> idle =
            watchers(server, IDLE, writer.putZeros("key", SMALL_BYTES) + 1);
        beside.addAll(write(writer));
        long last = writer.putZeros("key", SMALL_BYTES);
        awaitAll(readers, last);

        List<SequenceWatcher> late = idle.subList(0, Math.min(LATE, idle.size()));
        late.forEach(SequenceWatcher::read);
        awaitAll(late, last);
        idle.forEach(SequenceWatcher::close);
      }

      long megabytes = server.peakMegabytes();
      System.out.printf(
          "%d watchers: %d puts, p99 %.1f ms; beside %d idle ones: %d puts, p99 %.1f ms; %d MB%n",
          READERS, alone.size(), p99(alone), IDLE, beside.size(), p99(beside), megabytes);
      readers.forEach(SequenceWatcher::close);
      assertThat(server.logLines()).noneMatch(line -> line.contains("\"level\":\"error\""));
      assertThat(megabytes).isLessThanOrEqualTo(MEGABYTES);
      assertThat(p99(beside)).isLessThanOrEqualTo(SLOWER_MAX * p99(alone) + NOISE_MILLIS);
    } finally {
      var _ = loops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
  }

  private List<SequenceWatcher> watchers(ServerProcess server, int count, long first) {
    List<SequenceWatcher> watchers = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      ManagedChannel channel =
          NettyChannelBuilder.forAddress("127.0.0.1", server.port())
              .usePlaintext()
              .eventLoopGroup(loops)
              .channelType(NioSocketChannel.class)
              .directExecutor()
              .flowControlWindow(WINDOW_BYTES)
              .maxInboundMessageSize(Integer.MAX_VALUE)
              .build();
      watchers.add(new SequenceWatcher(channel, first));
    }
    return watchers;
  }

  private static void awaitAll(List<SequenceWatcher> watchers, long last) throws Exception {
    Eventually.holds(
        "every event up to revision " + last + " with all watchers",
        CATCH_UP_MAX,
        () -> watchers.stream().allMatch(watcher -> watcher.has(last)));
  }

  /**
   * Puts small values sequentially, with an occasional large one. Returns the latencies in
   * nanoseconds.
   */
  private static List<Long> write(GrpcClient writer) {
    List<Long> nanos = new ArrayList<>();
    long begin = System.nanoTime();
    long nextLarge = begin;
    for (long now = begin;
        now - begin < TimeUnit.SECONDS.toNanos(SECONDS);
        now = System.nanoTime()) {
      boolean large = now - nextLarge >= 0;
      if (large) {
        nextLarge += TimeUnit.MILLISECONDS.toNanos(LARGE_MILLIS);
      }
      writer.putZeros("key", large ? LARGE_BYTES : SMALL_BYTES);
      nanos.add(System.nanoTime() - now);
    }
    return nanos;
  }

  private static double p99(List<Long> nanos) {
    List<Long> sorted = nanos.stream().sorted().toList();
    return sorted.get(sorted.size() * 99 / 100) / 1e6;
  }
}
