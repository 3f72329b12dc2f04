// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.cluster;

import io.cairn.apiprotos.etcdserverpb.StatusRequest;
import io.cairn.apiprotos.etcdserverpb.StatusResponse;
import io.cairn.conformancetests.internal.Scratch;
import io.cairn.endtoend.Cairnutl;
import io.cairn.endtoend.Eventually;
import io.cairn.endtoend.GrpcClient;
import io.cairn.endtoend.ServerProcess;
import io.cairn.environment.FreePorts;
import io.cairn.harness.MemberCommand;
import io.cairn.harness.MemberCommand.Urls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A cluster member: a process with its own address, its data directory, and a dedicated client. */
final class ClusterMember implements AutoCloseable {
  private static final long STATUS_MILLIS_MAX = 1_000;

  private final String name;
  private final Path dataDir;
  private final Path log;
  private final String host;
  private final int clientPort;
  private final String peerUrl;
  private final String listenPeerUrl;
  private final GrpcClient client;
  private String program;
  private List<String> flags;
  private String initialCluster = "";
  private boolean existing;
  private volatile boolean
      learner; // written by the thread that adds or promotes it, read by clients
  private volatile boolean paused; // written by the thread that pauses it, read by clients
  private volatile ServerProcess process; // written by the thread that starts it, read by the links

  private ClusterMember(
      ServerProcess.Kind kind,
      String name,
      Path dataDir,
      Path log,
      InetAddress address,
      List<String> flags,
      PeerLinks links)
      throws IOException {
    this.program = kind.program();
    this.name = name;
    this.dataDir = dataDir;
    this.log = log;
    this.host = address.getHostAddress();
    this.flags = flags;
    this.clientPort = FreePorts.next(address);
    int peerPort = FreePorts.next(address);
    String scheme = flags.contains("--peer-client-cert-auth") ? "https://" : "http://";
    this.listenPeerUrl = scheme + host + ":" + peerPort;
    this.peerUrl =
        scheme + host + ":" + links.open(name, address, new InetSocketAddress(address, peerPort));
    this.client = new GrpcClient(host, clientPort);
    this.process = ServerProcess.prepare(command(), clientPort, log);
  }

  /** Creates a member without starting it. */
  static ClusterMember prepare(
      ServerProcess.Kind kind,
      String name,
      Path folder,
      Path logs,
      InetAddress address,
      List<String> flags,
      PeerLinks links)
      throws IOException {
    return new ClusterMember(
        kind, name, folder.resolve(name), logs.resolve(name + ".log"), address, flags, links);
  }

  /** Sets the initial cluster: the members of a new cluster, or those of an existing one. */
  void cluster(String members, boolean exists) {
    initialCluster = members;
    existing = exists;
  }

  /** Sets whether the member joins an existing cluster. The setting applies from the next start. */
  void cluster(boolean exists) {
    existing = exists;
  }

  /** Records whether the member is a learner. Learners refuse most client requests. */
  void learner(boolean isOne) {
    learner = isOne;
  }

  boolean isLearner() {
    return learner;
  }

  /** Adds flags for this member to the cluster-wide flags. They apply from the next start. */
  void flags(String... more) {
    List<String> all = new ArrayList<>(flags);
    all.addAll(List.of(more));
    flags = all;
  }

  /** Removes a flag from the next start on. */
  void removeFlag(String flag) {
    flags = flags.stream().filter(each -> !each.equals(flag)).toList();
  }

  /** Sets the launcher for the next start. */
  void program(Path launcher) {
    program = launcher.toString();
  }

  String name() {
    return name;
  }

  /** The member's IP address. */
  String host() {
    return host;
  }

  Path dataDir() {
    return dataDir;
  }

  /** Returns the peer URL, which routes through the test's links. */
  String peerUrl() {
    return peerUrl;
  }

  /** Returns the client endpoint. */
  String endpoint() {
    return "http://" + host + ":" + clientPort;
  }

  /** A client that talks to this member only. */
  GrpcClient client() {
    return client;
  }

  ServerProcess process() {
    return process;
  }

  /** Starts the process and does not wait. */
  void launch() throws IOException {
    process = ServerProcess.prepare(command(), clientPort, log);
    process.launch();
    client.reconnect();
  }

  /** Starts the process and waits until it serves clients. */
  void start() throws Exception {
    launch();
    process.awaitReady();
    client.reconnect();
  }

  void kill() {
    process.kill();
    paused = false;
  }

  /** Stops the process as an operator would. */
  void stop() throws Exception {
    int status = process.stop();
    // etcd exits by re-raising the signal, which gives status 143 (128 + SIGTERM).
    if (status != 0 && status != 143) {
      throw new AssertionError(name + " ended with " + status + ":\n" + process.log());
    }
  }

  void pause() throws Exception {
    process.signal("STOP");
    paused = true;
  }

  void resume() throws Exception {
    if (paused) {
      process.signal("CONT");
      paused = false;
    }
  }

  /** Whether the process runs and is not paused. */
  boolean isUp() {
    return process.isRunning() && !paused;
  }

  /** Whether the latest process has logged this text in one of its last lines. */
  boolean hasLogged(String text) {
    return process.logLines().stream().anyMatch(line -> line.contains(text));
  }

  void awaitLogged(String text) throws Exception {
    Eventually.holds(
        "'" + text + "' in the log of " + name, Cluster.PATIENCE, () -> hasLogged(text));
  }

  /**
   * Runs a command of {@code cairnutl} that restores this member as one of {@code founders}, and
   * returns its output.
   */
  List<String> restore(List<ClusterMember> founders, List<String> command) throws Exception {
    return Cairnutl.run(
            command,
            "--name=" + name,
            "--data-dir=" + dataDir,
            "--initial-advertise-peer-urls=" + peerUrl,
            "--initial-cluster=" + Cluster.initialCluster(founders))
        .ok();
  }

  StatusResponse status() {
    return client.maintenance(STATUS_MILLIS_MAX).status(StatusRequest.getDefaultInstance());
  }

  /** Returns the member ID. */
  long id() {
    return status().getHeader().getMemberId();
  }

  /** Deletes all of the member's data. */
  void wipe() throws IOException {
    deleteTree(dataDir);
  }

  /** Deletes a directory with its content, if it exists. */
  static void deleteTree(Path directory) throws IOException {
    if (Files.exists(directory)) {
      Scratch.delete(directory);
    }
  }

  /** Copies the member's data. The member must be stopped. */
  void copyData(Path to) throws IOException {
    var _ = Scratch.copy(dataDir, to);
  }

  @Override
  public void close() {
    client.close();
    process.close();
  }

  @Override
  public String toString() {
    return name;
  }

  private List<String> command() {
    List<String> all = new ArrayList<>(flags);
    all.addAll(0, List.of("--initial-cluster-state", existing ? "existing" : "new"));
    Urls peer = new Urls(listenPeerUrl, peerUrl);
    return new MemberCommand(program, name, dataDir, new Urls(endpoint()), peer)
        .in(initialCluster, all);
  }
}
