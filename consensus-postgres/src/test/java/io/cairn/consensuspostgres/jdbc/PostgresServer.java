// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensuspostgres.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.environment.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A PostgreSQL server on loopback, in a temporary directory. Its database {@code store} belongs to
 * the role {@code cairn}, which has a password and no privileges. If the tests run as root, the
 * server runs as {@code nobody}.
 */
public final class PostgresServer implements AutoCloseable {
  /** The password of the role {@code cairn}. */
  public static final String PASSWORD = "s3cret/&= word";

  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final boolean IS_ROOT = System.getProperty("user.name").equals("root");

  private final Path folder = Files.createTempDirectory("cairn-postgres");
  private final Path data = folder.resolve("data");
  private final int port = FreePorts.next();
  private final List<Process> companions = new ArrayList<>();
  private @Nullable Process server;

  private PostgresServer() throws IOException {
    giveAway(folder);
  }

  /** Creates and starts a primary. */
  public static PostgresServer start() throws Exception {
    PostgresServer created = new PostgresServer();
    created.run("initdb", "--no-sync", "--no-locale", "-E", "UTF8", "-U", "admin");
    Files.writeString(
        created.data.resolve("postgresql.conf"),
        "listen_addresses = '127.0.0.1'\nunix_socket_directories = ''\nshared_buffers = 32MB\n",
        StandardOpenOption.APPEND);
    created.authenticate("host all all 127.0.0.1/32 scram-sha-256");
    created.restart();
    created.execute("postgres", "CREATE ROLE cairn LOGIN PASSWORD '" + PASSWORD + "'");
    created.execute("postgres", "CREATE DATABASE store OWNER cairn");
    return created;
  }

  /** Creates and starts a standby of this server. */
  public PostgresServer startStandby(boolean synchronous) throws Exception {
    PostgresServer standby = new PostgresServer();
    standby.run(
        "pg_basebackup",
        "-R",
        "--no-sync",
        "-c",
        "fast",
        "-d",
        "postgresql://admin@" + address() + "?application_name=replica");
    standby.restart();
    if (synchronous) {
      set("synchronous_standby_names", "replica");
    }
    await(
        "SELECT count(*) = 1 FROM pg_stat_replication WHERE state = 'streaming' AND sync_state = '%s'"
            .formatted(synchronous ? "sync" : "async"));
    return standby;
  }

  /** Starts PgBouncer in transaction mode in front of this server, and returns its address. */
  public String startPooler() throws Exception {
    int poolerPort = FreePorts.next();
    Path users = writeFile("users.txt", "\"cairn\" \"" + PASSWORD + "\"\n");
    String settings =
        """
        [databases]
        store = host=127.0.0.1 port=%d
        [pgbouncer]
        listen_addr = 127.0.0.1
        listen_port = %d
        unix_socket_dir =
        pool_mode = transaction
        default_pool_size = 2
        auth_type = scram-sha-256
        auth_file = %s
        """
            .formatted(port, poolerPort, users);
    Path log = folder.resolve("pgbouncer.log");
    companions.add(
        launch(
            log, command("/usr/sbin/pgbouncer", writeFile("pgbouncer.ini", settings).toString())));
    await(
        "PgBouncer", () -> Files.readString(log).contains("listening on 127.0.0.1:" + poolerPort));
    return "127.0.0.1:" + poolerPort;
  }

  /** Streams the WAL into a directory, as a backup tool does, under the given application name. */
  void startWalArchiver(String name) throws Exception {
    Path wal = Files.createTempDirectory(folder, "wal");
    giveAway(wal);
    String url = "postgresql://admin@" + address() + "?application_name=" + name;
    companions.add(
        launch(
            folder.resolve("archiver.log"),
            command(program("pg_receivewal"), "--no-loop", "-D", wal.toString(), "-d", url)));
    await(
        "SELECT count(*) = 1 FROM pg_stat_replication WHERE state = 'streaming' AND application_name = '%s'"
            .formatted(name));
  }

  /** Returns a dump of a schema of the database {@code store}, as an SQL script. */
  public String dump(String schema, String... options) throws Exception {
    List<String> command =
        command(
            program("pg_dump"), "-n", schema, "-d", "postgresql://admin@" + address() + "/store");
    command.addAll(List.of(options));
    // The meta-commands hold a random key, and would keep the script from being split.
    return run(command).replaceAll("(?m)^\\\\(un)?restrict .*$", "");
  }

  /** Returns the dump of a store that the first release of this engine has written. */
  public static String firstRevision(String schema) throws IOException {
    try (InputStream dump =
        Objects.requireNonNull(PostgresServer.class.getResourceAsStream("revision-1-dump.sql"))) {
      return new String(dump.readAllBytes(), StandardCharsets.UTF_8)
          .replaceAll("\\bcairn\\b", schema);
    }
  }

  /** Runs a script with psql in the database {@code store}, under the role {@code cairn}. */
  public void load(String script) throws Exception {
    Path file = writeFile("script.sql", "SET ROLE cairn;\n" + script);
    var _ =
        run(
            command(
                program("psql"),
                "-X",
                "-v",
                "ON_ERROR_STOP=1",
                "-f",
                file.toString(),
                "postgresql://admin@" + address() + "/store"));
  }

  /** Returns the server's host and port. */
  public String address() {
    return "127.0.0.1:" + port;
  }

  /** The URL of the database {@code store} at the given addresses, without the password. */
  public static String url(String... addresses) {
    return "postgresql://cairn@" + String.join(",", addresses) + "/store";
  }

  /** A file with the password. */
  public Path passwordFile() throws IOException {
    return writeFile("password", PASSWORD + "\n");
  }

  /** Writes a file that only the server's user can read. */
  public Path writeFile(String name, String content) throws IOException {
    Path file = Files.writeString(folder.resolve(name), content);
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
    giveAway(file);
    return file;
  }

  /**
   * Replaces the authentication rule for the role {@code cairn}. The new rule applies from the next
   * start or {@link #set}.
   */
  public void authenticate(String rule) throws IOException {
    Files.writeString(
        data.resolve("pg_hba.conf"),
        "host all,replication admin 127.0.0.1/32 trust\n" + rule + "\n");
  }

  /** Changes a setting, and waits until new sessions have it. */
  public void set(String name, String value) throws Exception {
    execute("postgres", "ALTER SYSTEM SET " + name + " = '" + value + "'");
    await("SELECT pg_reload_conf()");
    await("SELECT current_setting('" + name + "') = '" + value + "'");
  }

  /** Promotes this standby. The former primary continues to run. */
  public void promote() throws Exception {
    await("SELECT pg_promote()");
  }

  /** Runs a statement in the database {@code store} as a superuser. */
  public void execute(String statement) throws SQLException {
    execute("store", statement);
  }

  void execute(String database, String text) throws SQLException {
    try (Connection connection = connect(database);
        Statement statement = connection.createStatement()) {
      statement.execute(text);
    }
  }

  /** The first value of a query in the database {@code store}. */
  public String query(String text) throws SQLException {
    return query("store", text);
  }

  private String query(String database, String text) throws SQLException {
    try (Connection connection = connect(database);
        Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery(text)) {
      return row.next() ? String.valueOf(row.getString(1)) : "";
    }
  }

  /** Repeats a query until it returns true. */
  public void await(String condition) throws Exception {
    await(condition, () -> query("postgres", condition).equals("t"));
  }

  /**
   * Polls until a condition holds. A failed query counts as false, because the server may be
   * starting.
   */
  static void await(String what, Callable<Boolean> condition) throws Exception {
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    SQLException last = null;
    while (System.nanoTime() - deadline < 0) {
      try {
        if (condition.call()) {
          return;
        }
      } catch (SQLException e) {
        last = e;
      }
      var _ = new Semaphore(0).tryAcquire(20, TimeUnit.MILLISECONDS);
    }
    throw new AssertionError("timed out waiting for: " + what, last);
  }

  /** A superuser's connection. */
  public Connection connect(String database) throws SQLException {
    return DriverManager.getConnection(
        "jdbc:postgresql://" + address() + "/" + database + "?sslmode=disable", "admin", "");
  }

  /** A connection to the database {@code store} that passes for the given application. */
  Connection connectAs(String login, String application) throws SQLException {
    return DriverManager.getConnection(
        "jdbc:postgresql://" + address() + "/store?ApplicationName=" + application,
        login,
        PASSWORD);
  }

  /** Terminates all processes of the server without a checkpoint. */
  public void crash() throws Exception {
    run("pg_ctl", "stop", "--no-wait", "--mode=immediate");
    assertThat(Objects.requireNonNull(server).waitFor(PATIENCE))
        .as("PostgreSQL has exited")
        .isTrue();
  }

  /** Starts the server, and waits until it accepts connections. */
  public void restart() throws Exception {
    server =
        launch(
            folder.resolve("postgres.log"),
            command(program("postgres"), "-D", data.toString(), "-p", Integer.toString(port)));
    await("SELECT true");
  }

  @Override
  public void close() throws IOException {
    companions.forEach(process -> process.destroyForcibly().onExit().join());
    try {
      if (server != null && server.isAlive()) {
        crash();
      }
    } catch (Exception e) {
      Objects.requireNonNull(server).destroyForcibly();
      throw new IOException("PostgreSQL did not stop", e);
    }
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }

  private void run(String tool, String... arguments) throws Exception {
    List<String> command = command(program(tool), "-D", data.toString());
    command.addAll(List.of(arguments));
    var _ = run(command);
  }

  private String run(List<String> command) throws Exception {
    Path output = Files.createTempFile(folder, "output", ".txt");
    int status = launch(output, command).waitFor();
    String text = Files.readString(output);
    assertThat(status).as("%s: %s", command, text).isZero();
    return text;
  }

  private Process launch(Path log, List<String> command) throws IOException {
    Process process =
        new ProcessBuilder(command)
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
            .start();
    // A test that times out does not close its server.
    Runtime.getRuntime().addShutdownHook(new Thread(process::destroy));
    return process;
  }

  private static List<String> command(String... words) {
    List<String> command = new ArrayList<>();
    if (IS_ROOT) {
      command.addAll(List.of("setpriv", "--reuid=nobody", "--regid=nogroup", "--clear-groups"));
    }
    command.addAll(List.of(words));
    return command;
  }

  /** Returns the path of a program from the newest installed Debian package of PostgreSQL. */
  private static String program(String name) throws IOException {
    try (Stream<Path> versions = Files.list(Path.of("/usr/lib/postgresql"))) {
      return versions
          .map(version -> version.resolve("bin/" + name))
          .filter(Files::isExecutable)
          .max(Comparator.naturalOrder())
          .orElseThrow(() -> new AssertionError("this test needs the package postgresql"))
          .toString();
    }
  }

  private static void giveAway(Path file) throws IOException {
    if (IS_ROOT) {
      Files.setOwner(
          file,
          file.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName("nobody"));
    }
  }
}
