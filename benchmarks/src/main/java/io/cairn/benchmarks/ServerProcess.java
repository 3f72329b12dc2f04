// SPDX-License-Identifier: Apache-2.0
package io.cairn.benchmarks;

import io.cairn.benchmarks.load.Fields;
import io.cairn.benchmarks.load.LoadGenerator;
import io.cairn.benchmarks.load.LoadResult;
import io.cairn.benchmarks.load.ProcessUsage;
import io.cairn.benchmarks.load.UnaryCall;
import io.cairn.benchmarks.load.Workload;
import io.cairn.benchmarks.load.Workload.Operation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A server being benchmarked, which is either a single member or a cluster. Its data directories
 * are deleted when it is closed. Resource usage is summed over its members.
 */
final class ServerProcess implements AutoCloseable {
  private static final long READY_NANOS_MAX = TimeUnit.SECONDS.toNanos(120);
  private static final long POLL_MILLIS = 2;
  private static final long POLL_SELDOM_MILLIS = 50;
  private static final double PUT_SECONDS_MAX = 10;
  private static final double CALL_SECONDS_MAX = 10;
  private static final double COUNT_SECONDS_MAX = 600;

  // Field numbers of StatusResponse, ResponseHeader, MemberAddRequest, MemberAddResponse and
  // Member.
  private static final int HEADER = 1;
  private static final int STATUS_LEADER = 4;
  private static final int HEADER_MEMBER = 2;
  private static final int ADD_PEER_URL = 1;
  private static final int ADD_AS_LEARNER = 2;
  private static final int ADDED_MEMBER = 2;
  private static final int MEMBER_ID = 1;

  /** The number of the token field in AuthenticateResponse. */
  private static final int TOKEN = 2;

  private final Contender contender;
  private final Path directory;
  private final Duration roundTrip;
  private final List<MemberProcess> members = new ArrayList<>();
  private final Thread guard = new Thread(this::killAndDelete);
  private volatile @Nullable MemberProcess joiner; // The shutdown hook also reads this field.
  private @Nullable String token; // The token of the load's user, while authentication is enabled.

  private ServerProcess(Contender contender, Trial.Settings settings, Duration syncDelay)
      throws IOException {
    this.contender = contender;
    this.directory =
        Files.createTempDirectory(settings.directory(), "comparison-" + contender.name() + "-");
    this.roundTrip = settings.roundTrip();
    for (int i = 0; i < settings.members(); i++) {
      members.add(new MemberProcess(contender, "m" + i, directory, syncDelay, roundTrip));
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
      member.launch(cluster, false);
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
    return load(List.of(leader().endpoint()), workload, warmSeconds, seconds);
  }

  /** Runs a load against one member, which need not be the leader. */
  LoadResult load(MemberProcess member, Workload workload, double warmSeconds, double seconds)
      throws IOException {
    return load(List.of(member.endpoint()), workload, warmSeconds, seconds);
  }

  /** Runs a load that is spread evenly over all members. */
  LoadResult loadAll(Workload workload, double warmSeconds, double seconds) throws IOException {
    return load(
        members.stream().map(MemberProcess::endpoint).toList(), workload, warmSeconds, seconds);
  }

  /** Sends {@code count} requests. */
  LoadResult load(Workload workload, long count) throws IOException {
    MemberProcess leader = leader();
    try (LoadGenerator generator = generator(List.of(leader.endpoint()), workload, pids())) {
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

  /**
   * Runs a load against the leader. After a warm-up of {@code warmSeconds}, this method starts the
   * operation {@code event}, and measures the load until that operation completes.
   */
  LoadResult loadConcurrently(
      Workload workload, double warmSeconds, double secondsMax, Supplier<? extends Future<?>> event)
      throws IOException {
    MemberProcess leader = leader();
    try (LoadGenerator generator = generator(List.of(leader.endpoint()), workload, pids())) {
      return checked(generator.runConcurrently(warmSeconds, secondsMax, event));
    } catch (IOException e) {
      throw leader.failure(e.getMessage(), e);
    }
  }

  /**
   * Adds a member without data, and promotes it as soon as the leader considers the member up to
   * date. Returns the time taken, in seconds. May run concurrently with a load.
   */
  double join() throws IOException, InterruptedException {
    long begun = System.nanoTime();
    MemberProcess added =
        new MemberProcess(contender, "joiner", directory, Duration.ZERO, roundTrip);
    byte[] asLearner = Fields.of(ADD_AS_LEARNER, 1);
    byte[] request = concatenated(Fields.of(ADD_PEER_URL, added.peerUrl()), asLearner);
    byte[] response = askUntilItWorks("/etcdserverpb.Cluster/MemberAdd", request, begun);
    long id = Fields.parse(response).message(ADDED_MEMBER).number(MEMBER_ID);
    String cluster =
        Stream.concat(members.stream(), Stream.of(added))
            .map(MemberProcess::asInitial)
            .collect(Collectors.joining(","));
    joiner = added;
    added.launch(cluster, true);
    var _ = askUntilItWorks("/etcdserverpb.Cluster/MemberPromote", Fields.of(MEMBER_ID, id), begun);
    return (System.nanoTime() - begun) / 1e9;
  }

  /**
   * Creates the user {@code root} and the load generator's user, both as administrators. Each
   * password equals the user name.
   */
  void addUser() throws IOException {
    String name = Operation.USER;
    for (String each : List.of("root", name)) {
      ask("UserAdd", concatenated(Fields.of(1, each), Fields.of(2, each)));
      ask("UserGrantRole", concatenated(Fields.of(1, each), Fields.of(2, "root")));
    }
  }

  /**
   * Enables authentication. From then on, the load generator sends requests as its own user; see
   * {@link #addUser}.
   */
  void turnUsersOn() throws IOException {
    ask("AuthEnable", new byte[0]);
    byte[] login = concatenated(Fields.of(1, Operation.USER), Fields.of(2, Operation.USER));
    token = Fields.parse(ask("Authenticate", login)).text(TOKEN);
  }

  /** Disables authentication. */
  void turnUsersOff() throws IOException {
    ask("AuthDisable", new byte[0]);
    token = null;
  }

  /**
   * Logs in the given number of clients concurrently. The result includes the number of refused
   * logins.
   */
  LoadResult logIn(int clients) throws IOException {
    Workload logins = Workload.of(Operation.LOGIN, clients, 1);
    try (LoadGenerator generator = generator(List.of(leader().endpoint()), logins, pids())) {
      return generator.runCount(clients, COUNT_SECONDS_MAX);
    }
  }

  private byte[] ask(String method, byte[] request) throws IOException {
    return UnaryCall.ask(
        leader().endpoint(), "/etcdserverpb.Auth/" + method, token, request, CALL_SECONDS_MAX);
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
    for (MemberProcess member : withJoiner()) {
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
      try (LoadGenerator generator = generator(List.of(member.endpoint()), put, List.of())) {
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
      Fields status =
          Fields.parse(
              UnaryCall.ask(
                  member.endpoint(),
                  "/etcdserverpb.Maintenance/Status",
                  token,
                  new byte[0],
                  CALL_SECONDS_MAX));
      if (status.number(STATUS_LEADER) == status.message(HEADER).number(HEADER_MEMBER)) {
        return member;
      }
    }
    throw members.getFirst().failure("the cluster has no leader", null);
  }

  private byte[] askUntilItWorks(String path, byte[] request, long begun)
      throws IOException, InterruptedException {
    while (true) {
      try {
        return UnaryCall.ask(leader().endpoint(), path, request, CALL_SECONDS_MAX);
      } catch (IOException e) {
        if (System.nanoTime() - begun > COUNT_SECONDS_MAX * 1e9) {
          throw e;
        }
      }
      Thread.sleep(POLL_SELDOM_MILLIS);
    }
  }

  private LoadResult load(
      List<InetSocketAddress> endpoints, Workload workload, double warmSeconds, double seconds)
      throws IOException {
    try (LoadGenerator generator = generator(endpoints, workload, pids())) {
      return checked(generator.run(warmSeconds, seconds));
    } catch (IOException e) {
      throw members.getFirst().failure(e.getMessage(), e);
    }
  }

  private LoadGenerator generator(
      List<InetSocketAddress> endpoints, Workload workload, List<Long> pids) throws IOException {
    return new LoadGenerator(endpoints, workload, token, pids, _ -> {});
  }

  List<InetSocketAddress> tlsEndpoints() {
    return members.stream().map(MemberProcess::tlsEndpoint).toList();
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

  private static byte[] concatenated(byte[] first, byte[] second) {
    byte[] both = new byte[first.length + second.length];
    System.arraycopy(first, 0, both, 0, first.length);
    System.arraycopy(second, 0, both, first.length, second.length);
    return both;
  }

  private void kill() {
    withJoiner().forEach(MemberProcess::kill);
  }

  private List<MemberProcess> withJoiner() {
    return Stream.concat(members.stream(), Stream.ofNullable(joiner)).toList();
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
