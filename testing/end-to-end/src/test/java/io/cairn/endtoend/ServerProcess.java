// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend;

import io.cairn.environment.FreePorts;
import io.cairn.harness.ChildProcess;
import io.cairn.harness.MemberCommand;
import io.cairn.harness.MemberCommand.Urls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A Cairn or etcd process on loopback. It is terminated after the test, or at the latest when the
 * test JVM exits.
 */
public final class ServerProcess implements AutoCloseable {
  /** The server implementation. */
  public enum Kind {
    CAIRN("../../distribution/target/cairn/bin/cairn"),
    ETCD("etcd");

    private final String program;

    Kind(String program) {
      this.program = program;
    }

    /** Returns the executable. */
    public String program() {
      return program;
    }
  }

  private static final long START_SECONDS_MAX = 60;
  private static final long STOP_SECONDS_MAX = 30;

  /**
   * The result of a process that has exited.
   *
   * @param lines its output
   */
  public record Ended(int exitCode, List<String> lines) {
    /** Returns the output of a process that must have succeeded. */
    public List<String> ok() {
      if (exitCode != 0) {
        throw new AssertionError("exit code " + exitCode + ":\n" + String.join("\n", lines));
      }
      return lines;
    }
  }

  private final List<String> command;
  private final int port;
  private final @Nullable Path log;
  // Written by the thread that starts the server, read by all threads of a test.
  private volatile @Nullable ChildProcess child;

  private ServerProcess(List<String> command, int port, @Nullable Path log) {
    this.command = List.copyOf(command);
    this.port = port;
    this.log = log;
  }

  /**
   * Creates a server without starting it.
   *
   * @param port the client port
   * @param log the file to which the server's output is appended
   */
  public static ServerProcess prepare(List<String> command, int port, Path log) {
    return new ServerProcess(command, port, log);
  }

  /** Starts a server and waits until it serves clients. */
  public static ServerProcess start(Kind kind, Path dataDir, String... more) throws Exception {
    return start(kind, "m1", dataDir, more);
  }

  /**
   * Starts a server named {@code name} instead of {@code m1}, and waits until it serves clients.
   */
  static ServerProcess start(Kind kind, String name, Path dataDir, String... more)
      throws Exception {
    int port = FreePorts.next();
    return start(new ServerProcess(command(kind, name, dataDir, port, more), port, null));
  }

  /** Starts Cairn in a shell that has run {@code limits}, such as {@code ulimit -n 400}. */
  public static ServerProcess startWithin(String limits, Path dataDir, String... more)
      throws Exception {
    int port = FreePorts.next();
    List<String> command =
        new ArrayList<>(List.of("/bin/sh", "-c", limits + " && exec \"$0\" \"$@\""));
    command.addAll(command(Kind.CAIRN, "m1", dataDir, port, more));
    return start(new ServerProcess(command, port, null));
  }

  private static ServerProcess start(ServerProcess server) throws Exception {
    try {
      server.launch();
      server.awaitReady();
    } catch (Exception | AssertionError e) {
      server.close();
      throw e;
    }
    return server;
  }

  /** Launches a server that is expected to fail at startup, and waits until it exits. */
  static Ended startInVain(Path dataDir, String... more) throws Exception {
    return run(command(Kind.CAIRN, "m1", dataDir, FreePorts.next(), more));
  }

  /** Runs a command with an empty environment, and waits until it exits. */
  public static Ended run(List<String> command) throws Exception {
    return run(null, Map.of(), command);
  }

  /**
   * Runs a command and waits until it exits.
   *
   * @param folder the working directory, or null to inherit it
   * @param environment the command's complete environment
   */
  public static Ended run(
      @Nullable Path folder, Map<String, String> environment, List<String> command)
      throws Exception {
    return run(folder, environment, command, START_SECONDS_MAX);
  }

  /** Runs a command that may take longer than the start of a server. */
  public static Ended run(
      @Nullable Path folder, Map<String, String> environment, List<String> command, long secondsMax)
      throws Exception {
    try (ChildProcess child = new ChildProcess(spawn(folder, environment, command), null)) {
      return awaitEnd(child, secondsMax);
    }
  }

  static List<String> command(Kind kind, String name, Path dataDir, int port, String... more) {
    return new MemberCommand(kind.program, name, dataDir, Urls.of(port), Urls.of(FreePorts.next()))
        .alone(more);
  }

  /** The launcher of the packaged server. */
  public static Path launcher() {
    return Path.of(Kind.CAIRN.program).toAbsolutePath().normalize();
  }

  /** Returns the client port. */
  public int port() {
    return port;
  }

  String endpoint() {
    return "http://127.0.0.1:" + port;
  }

  /** Starts the process without waiting for it. */
  public void launch() throws IOException {
    if (isRunning()) {
      throw new IllegalStateException("the server still runs");
    }
    child =
        new ChildProcess(
            spawn(null, Map.of(), command),
            log,
            "ready to serve client requests",
            "serving insecure client requests");
  }

  /** Waits until the server serves clients. */
  public void awaitReady() throws Exception {
    try {
      child().awaitReady();
    } catch (IOException e) {
      throw new AssertionError(command + ": " + e.getMessage(), e);
    }
  }

  /** Whether the process exists, paused or not. */
  public boolean isRunning() {
    ChildProcess last = child;
    return last != null && last.process().isAlive();
  }

  /** Returns the process ID. */
  public long pid() {
    return child().process().pid();
  }

  /**
   * Returns the peak resident memory of the process. Mapped program files are excluded, because the
   * system can evict them.
   */
  public long peakMegabytes() throws IOException {
    List<String> status = Files.readAllLines(Path.of("/proc", Long.toString(pid()), "status"));
    return (kilobytes(status, "VmHWM:") - kilobytes(status, "RssFile:")) / 1024;
  }

  private static long kilobytes(List<String> status, String name) {
    String line = status.stream().filter(each -> each.startsWith(name)).findFirst().orElseThrow();
    return Long.parseLong(line.replaceAll("\\D", ""));
  }

  /** Kills the process abruptly, to approximate a power cut. */
  public void kill() {
    child().close();
  }

  /** Sends a signal such as {@code STOP}. */
  public void signal(String name) throws Exception {
    Process kill = new ProcessBuilder("kill", "-" + name, Long.toString(pid())).start();
    if (kill.waitFor() != 0) {
      throw new IOException("no signal " + name + " for process " + pid());
    }
  }

  /** Stops the process with SIGTERM and returns its exit code. */
  public int stop() throws Exception {
    signal("TERM"); // Process.destroy would also close the pipe that the server logs to.
    return awaitEnd(STOP_SECONDS_MAX).exitCode();
  }

  /** Waits until the process exits by itself. */
  public Ended awaitEnd(long secondsMax) throws Exception {
    return awaitEnd(child(), secondsMax);
  }

  /** A hang is an error, so that {@link Eventually} does not try again. */
  private static Ended awaitEnd(ChildProcess child, long secondsMax) throws InterruptedException {
    try {
      return new Ended(child.awaitExit(secondsMax), child.lines());
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  /**
   * Restarts a server that has exited, with the same command, and waits until it serves clients.
   */
  public void restart() throws Exception {
    launch();
    awaitReady();
  }

  /** The last lines that the server has logged. */
  public String log() {
    return child().tail();
  }

  /** Returns the last log lines as a list. The list is up to date once the server has stopped. */
  public List<String> logLines() {
    return child().lines();
  }

  @Override
  public void close() {
    if (isRunning()) {
      kill();
    }
  }

  private ChildProcess child() {
    return Objects.requireNonNull(child, "the server was never started");
  }

  /** Starts a process without the developer's environment variables, such as {@code ETCD_NAME}. */
  private static Process spawn(
      @Nullable Path folder, Map<String, String> environment, List<String> command)
      throws IOException {
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().clear();
    // The AWS SDK must not find the credentials of the developer or the machine.
    builder.environment().put("AWS_CONFIG_FILE", "/dev/null");
    builder.environment().put("AWS_EC2_METADATA_DISABLED", "true");
    builder.environment().put("AWS_SHARED_CREDENTIALS_FILE", "/dev/null");
    builder.environment().putAll(environment);
    // The default limits follow the machine. Tests get the smallest, so that they reach them
    // everywhere.
    builder
        .environment()
        .putIfAbsent(
            "CAIRN_JAVA_OPTIONS",
            "-XX:MaxRAM=1g "
                + FullyOptimized.Switch.javaOptions()
                + System.getProperty("cairn.coverage.agents", ""));
    if (folder != null) {
      builder.directory(folder.toFile());
    }
    return builder.start();
  }
}
