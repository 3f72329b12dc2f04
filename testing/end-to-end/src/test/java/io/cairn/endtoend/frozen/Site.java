// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.frozen;

import static java.util.stream.Collectors.joining;

import io.cairn.consensuspostgres.jdbc.PostgresServer;
import io.cairn.endtoend.Eventually;
import io.cairn.endtoend.GrpcClient;
import io.cairn.endtoend.ServerProcess;
import io.cairn.environment.FreePorts;
import io.cairn.harness.MemberCommand;
import io.cairn.harness.MemberCommand.Urls;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * The members {@code m1} to {@code m4} and their archive, in one directory. The first three differ
 * in their backend. Stored peer URLs cannot change, so they have host names, which each run
 * resolves to loopback addresses of its own.
 */
final class Site implements AutoCloseable {
  static final Duration PATIENCE = Duration.ofSeconds(60);

  private static final List<String> BACKENDS = List.of("rocksdb", "lmdb", "sqlite");
  private static final int PEER_PORT = 12380;

  private final Path launcher;
  private final Path directory;
  private final Map<Integer, Member> members = new TreeMap<>();

  private record Member(ServerProcess process, GrpcClient client) {}

  Site(Path launcher, Path directory) throws IOException {
    this.launcher = launcher;
    this.directory = Files.createDirectories(directory);
    Files.createDirectories(directory.resolve("archive"));
    Files.writeString(directory.resolve("key"), "7".repeat(64));
    Files.write(
        directory.resolve("hosts"),
        IntStream.rangeClosed(1, 4).mapToObj(n -> address(n) + " m" + n + ".test").toList());
  }

  static String peerUrl(int number) {
    return "http://m" + number + ".test:" + PEER_PORT;
  }

  static List<String> postgresFlags(PostgresServer database) throws IOException {
    return List.of(
        "--consensus=postgres",
        "--postgres-url=" + PostgresServer.url(database.address()),
        "--postgres-password-file=" + database.passwordFile());
  }

  Path directory() {
    return directory;
  }

  List<String> archiveFlags() {
    return List.of(
        "--archive-url=file://" + directory.resolve("archive"),
        "--archive-key-file=" + directory.resolve("key"));
  }

  /** Starts members of the cluster that has the members 1 to the last of these. */
  void start(List<String> flags, int... numbers) throws Exception {
    for (int number : numbers) {
      launch(number, numbers[numbers.length - 1], flags);
    }
    for (int number : numbers) {
      member(number).process().awaitReady();
    }
  }

  GrpcClient client(int number) {
    return member(number).client();
  }

  GrpcClient root(int number) {
    return client(number).login("root", Workload.PASSWORD);
  }

  /** The keys with which the three members prove that they belong to the cluster. */
  List<String> peerKeys() throws IOException {
    List<String> keys = new ArrayList<>();
    for (int number = 1; number <= 3; number++) {
      Path file = directory.resolve("m" + number + "/member/PEER-KEY");
      keys.add(Files.exists(file) ? Files.readString(file) : "");
    }
    return keys;
  }

  long revision() {
    return root(1).get("any").getHeader().getRevision();
  }

  /** Restores the archive into the directory of member 1. A bump of 0 keeps its revisions. */
  void restore(long bump) throws Exception {
    archiveTool(
        "restore",
        "--bump-revision=" + bump,
        "--name=m1",
        "--data-dir=" + directory.resolve("m1"),
        "--initial-advertise-peer-urls=" + peerUrl(1),
        "--initial-cluster=m1=" + peerUrl(1));
  }

  void awaitArchived(long revision) throws Exception {
    Eventually.holds(
        "revision " + revision + " in the archive",
        PATIENCE,
        () -> {
          archiveTool("verify", "--to-revision=" + revision);
          return true;
        });
  }

  /** Kills all members at once, so that none sees the others fail. */
  @Override
  public void close() {
    for (Member member : members.values()) {
      ProcessHandle.of(member.process().pid()).ifPresent(ProcessHandle::destroyForcibly);
    }
    for (Member member : members.values()) {
      member.client().close();
      member.process().close();
    }
  }

  /** Runs a program, and requires success. */
  static void run(List<String> command) throws Exception {
    var ended = ServerProcess.run(null, Map.of("PATH", System.getenv("PATH")), command);
    if (ended.exitCode() != 0) {
      throw new IOException(command + " failed: " + ended.lines());
    }
  }

  private void launch(int number, int size, List<String> flags) throws IOException {
    String name = "m" + number;
    String host = address(number);
    int port = FreePorts.next(InetAddress.ofLiteral(host));
    Urls client = new Urls("http://" + host + ":" + port);
    Urls peer = new Urls("http://" + host + ":" + PEER_PORT, peerUrl(number));
    String cluster =
        IntStream.rangeClosed(1, size)
            .mapToObj(each -> "m" + each + "=" + peerUrl(each))
            .collect(joining(","));
    String hosts = "CAIRN_JAVA_OPTIONS=-Djdk.net.hosts.file=" + directory.resolve("hosts");
    List<String> command = new ArrayList<>(List.of("/usr/bin/env", hosts));
    command.addAll(
        new MemberCommand(launcher.toString(), name, directory.resolve(name), client, peer)
            .in(cluster, flags));
    command.addAll(List.of("--backend=" + BACKENDS.get(number - 1), "--bcrypt-cost=4"));
    ServerProcess process = ServerProcess.prepare(command, port, directory.resolve(name + ".log"));
    process.launch();
    members.put(number, new Member(process, new GrpcClient(host, port)));
  }

  private Member member(int number) {
    return Objects.requireNonNull(members.get(number));
  }

  private void archiveTool(String... arguments) throws Exception {
    List<String> command = new ArrayList<>();
    command.addAll(List.of(launcher.resolveSibling("cairnutl").toString(), "archive"));
    command.addAll(List.of(arguments));
    command.addAll(archiveFlags());
    run(command);
  }

  /** The last byte is beyond those that other tests' clusters use. */
  private static String address(int number) {
    long pid = ProcessHandle.current().pid();
    return "127.%d.%d.%d".formatted(1 + pid / 250 % 250, pid % 250, 200 + number);
  }
}
