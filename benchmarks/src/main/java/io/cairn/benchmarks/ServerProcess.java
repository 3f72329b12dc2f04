// SPDX-License-Identifier: Apache-2.0
package io.cairn.benchmarks;

import io.cairn.apiprotos.etcdserverpb.MaintenanceGrpc;
import io.cairn.apiprotos.etcdserverpb.StatusRequest;
import io.cairn.apiprotos.etcdserverpb.StatusResponse;
import io.cairn.benchmarks.load.LoadGenerator;
import io.cairn.benchmarks.load.LoadResult;
import io.cairn.benchmarks.load.ProcessUsage;
import io.cairn.benchmarks.load.Workload;
import io.cairn.benchmarks.load.Workload.Operation;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A server being benchmarked, which is either a single member or a cluster. Its data directories
 * are deleted when it is closed. Resource usage is summed over its members.
 */
final class ServerProcess implements AutoCloseable {
  private static final long READY_NANOS_MAX = TimeUnit.SECONDS.toNanos(120);
  private static final long POLL_MILLIS = 2;
  private static final double PUT_SECONDS_MAX = 10;
  private static final long CALL_SECONDS_MAX = 10;
  private static final double COUNT_SECONDS_MAX = 600;

  private final Contender contender;
  private final Path directory;
  private final List<MemberProcess> members = new ArrayList<>();
  private final Thread guard = new Thread(this::killAndDelete);

  private ServerProcess(Contender contender, Trial.Settings settings, Duration syncDelay)
      throws IOException {
    this.contender = contender;
    this.directory =
        Files.createTempDirectory(settings.directory(), "comparison-" + contender.name() + "-");
    for (int i = 0; i < settings.members(); i++) {
      members.add(
          new MemberProcess(contender, "m" + i, directory, syncDelay, settings.roundTrip()));
    }
    Runtime.getRuntime().addShutdownHook(guard);
  }

  /** Prepares a server without starting it. */
  static ServerProcess prepare(Contender contender, Trial.Settings settings) throws IOException {
    return new ServerProcess(contender, settings, settings.syncDelay());
  }

  /** Prepares a server on which every sync of a file takes {@code delay} longer. */
  static ServerProcess prepareWithSlowSync(
      Contender contender, Trial.Settings settings, Duration delay) throws IOException {
    return new ServerProcess(contender, settings, delay);
  }

  /**
   * Starts the server and waits until it has acknowledged a put. Returns the time taken, in
   * seconds.
   */
  double start() throws IOException, InterruptedException {
    String cluster =
        members.stream().map(MemberProcess::asInitial).collect(Collectors.joining(","));
    long begun = System.nanoTime();
    for (MemberProcess member : members) {
      member.launch(cluster);
    }
    for (MemberProcess member : members) {
      awaitPut(member, begun);
    }
    return (System.nanoTime() - begun) / 1e9;
  }

  /** Stops the server and waits for it to exit. */
  void stop() throws IOException, InterruptedException {
    members.forEach(MemberProcess::terminate);
    for (MemberProcess member : members) {
      member.awaitEnd();
    }
  }

  /**
   * Runs a load against the leader for {@code seconds}, after a warm-up. Fails if a request is
   * refused.
   */
  LoadResult load(Workload workload, double warmSeconds, double seconds) throws IOException {
    return load(leader(), workload, warmSeconds, seconds);
  }

  /** Runs a load against one member, which need not be the leader. */
  LoadResult load(MemberProcess member, Workload workload, double warmSeconds, double seconds)
      throws IOException {
    try (LoadGenerator generator = generator(member, workload)) {
      return checked(generator.run(warmSeconds, seconds));
    } catch (IOException e) {
      throw member.failure(e.getMessage(), e);
    }
  }

  /** Sends {@code count} requests. */
  LoadResult load(Workload workload, long count) throws IOException {
    MemberProcess leader = leader();
    try (LoadGenerator generator = generator(leader, workload)) {
      LoadResult result = checked(generator.runCount(count, COUNT_SECONDS_MAX));
      if (result.requests() < count) {
        throw new IOException(
            "responded to only " + result.requests() + " of " + count + " requests");
      }
      return result;
    } catch (IOException e) {
      throw leader.failure(e.getMessage(), e);
    }
  }

  /** The resident memory in megabytes, including mapped files. */
  double residentMegabytes() throws IOException {
    return ProcessUsage.residentMegabytes(pids());
  }

  /** The size of the data directories, in megabytes. */
  double diskMegabytes() throws IOException {
    double megabytes = 0;
    for (MemberProcess member : members) {
      String output = Subprocess.run("", "du", "-s", "-k", member.data().toString());
      megabytes += Long.parseLong(output.split("\t", -1)[0]) / 1024.0;
    }
    return megabytes;
  }

  @Override
  public void close() throws IOException {
    kill();
    for (MemberProcess member : members) {
      member.close();
    }
    try {
      Runtime.getRuntime().removeShutdownHook(guard);
    } catch (IllegalStateException e) {
      return; // The JVM is shutting down, and the shutdown hook deletes what is left.
    }
    delete();
  }

  private void awaitPut(MemberProcess member, long begun) throws IOException, InterruptedException {
    String last = "no connection";
    while (System.nanoTime() - begun < READY_NANOS_MAX) {
      member.check();
      Workload put = Workload.of(Operation.PUT, 1, 1);
      try (LoadGenerator generator = generator(member, put)) {
        LoadResult result = generator.runCount(1, PUT_SECONDS_MAX);
        if (result.requests() == 1 && result.failed() == 0) {
          return;
        }
        last = result.lastFailure();
      } catch (IOException e) {
        last = e.toString(); // The server is not listening yet.
      }
      Thread.sleep(POLL_MILLIS);
    }
    throw member.failure("not ready: " + last, null);
  }

  /** The member that reports itself as leader, or the only member. */
  MemberProcess leader() throws IOException {
    if (members.size() == 1) {
      return members.getFirst();
    }
    for (MemberProcess member : members) {
      if (leads(member)) {
        return member;
      }
    }
    throw members.getFirst().failure("the cluster has no leader", null);
  }

  private static boolean leads(MemberProcess member) throws IOException {
    ManagedChannel channel =
        NettyChannelBuilder.forAddress(member.endpoint()).usePlaintext().build();
    try {
      StatusResponse status =
          MaintenanceGrpc.newBlockingStub(channel)
              .withDeadlineAfter(CALL_SECONDS_MAX, TimeUnit.SECONDS)
              .status(StatusRequest.getDefaultInstance());
      return status.getLeader() == status.getHeader().getMemberId();
    } catch (StatusRuntimeException e) {
      throw member.failure("no status: " + e.getMessage(), null);
    } finally {
      channel.shutdownNow();
    }
  }

  private static LoadGenerator generator(MemberProcess member, Workload workload)
      throws IOException {
    return new LoadGenerator(List.of(member.endpoint()), workload, null, _ -> {});
  }

  List<Long> pids() {
    return members.stream().map(MemberProcess::pid).toList();
  }

  private static LoadResult checked(LoadResult result) throws IOException {
    if (result.failed() > 0) {
      throw new IOException(result.failed() + " requests failed: " + result.lastFailure());
    }
    return result;
  }

  private void kill() {
    members.forEach(MemberProcess::kill);
  }

  private void killAndDelete() {
    kill();
    try {
      delete();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot delete '" + directory + "'", e);
    }
  }

  private void delete() throws IOException {
    Optional<PostgresLog> database = PostgresLog.of(contender);
    if (database.isPresent()) {
      database.get().drop(PostgresLog.schemaOf(directory));
    }
    List<Path> all;
    try (Stream<Path> paths = Files.walk(directory)) {
      all = paths.sorted(Comparator.reverseOrder()).toList();
    }
    for (Path path : all) {
      Files.deleteIfExists(path);
    }
  }
}
