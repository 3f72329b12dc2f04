// SPDX-License-Identifier: Apache-2.0
package io.cairn.server;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.distribution.config.ConfigException;
import io.cairn.environment.FileFailure;
import io.cairn.environment.JsonEventLog;
import io.cairn.environment.Release;
import io.cairn.environment.RotatingFile;
import io.cairn.member.StartRefusal;
import io.cairn.server.config.Configuration;
import io.cairn.server.config.Help;
import io.cairn.server.config.ServerConfig;
import io.cairn.server.container.Container;
import io.cairn.server.plugins.PluginException;
import io.cairn.server.plugins.Plugins;
import io.cairn.server.process.HeapTrimmer;
import io.cairn.server.process.JournalOutput;
import io.cairn.server.process.JsseSettings;
import io.cairn.server.process.LibraryLog;
import io.cairn.server.process.LogOptions;
import io.cairn.server.process.ProcessName;
import io.cairn.server.process.StartupCacheCheck;
import io.cairn.server.process.StopSignal;
import io.cairn.server.process.SystemdNotifier;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.EventLog.Level;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/** The command {@code cairn}: reads the options, and runs a server until a signal stops it. */
public final class ServerCommand {
  private ServerCommand() {}

  /**
   * Runs the command. Exits if the server cannot run.
   *
   * @param plugins returns the plugins, given the directory of drop-ins if one is configured
   * @param factory creates a server once the process is set up
   */
  public static void run(
      List<String> arguments,
      Function<Optional<Path>, Plugins> plugins,
      BiFunction<ServerConfig, EventLog, Server> factory) {
    DnsCache.disable();
    JsseSettings.apply();
    int exitCode = exitCode(arguments, plugins, factory);
    if (exitCode != 0) {
      Runtime.getRuntime().halt(exitCode);
    }
  }

  private static int exitCode(
      List<String> arguments,
      Function<Optional<Path>, Plugins> plugins,
      BiFunction<ServerConfig, EventLog, Server> factory) {
    EventLog log = new JsonEventLog(List.of(stderr()), Level.INFO, JsonEventLog.Form.JSON);
    Configuration configuration;
    ServerConfig config;
    Optional<Container> container;
    try {
      if (arguments.contains("-h") || arguments.contains("-help") || arguments.contains("--help")) {
        write(FileDescriptor.out, Configuration.help(arguments, System.getenv(), plugins));
        return 0;
      }
      configuration = Configuration.read(arguments, System.getenv(), plugins);
      if (configuration.asksForVersion()) {
        write(FileDescriptor.out, Help.version(configuration.plugins()));
        return 0;
      }
      container = Container.find(System.getenv());
      if (container.isPresent()) {
        configuration = container.get().withDefaults(configuration, ToolParts::of);
      }
      config = configuration.resolve();
      log = open(config.get(LogOptions.LOG));
      if (container.isPresent()) {
        container.get().checkVolumes(configuration, log);
      }
    } catch (ConfigException e) {
      if (e.exitCode() == 2) {
        write(FileDescriptor.err, e.getMessage() + "\n" + Help.USAGE);
      } else {
        log.warn("failed to verify flags", field("error", String.valueOf(e.getMessage())));
      }
      return e.exitCode();
    } catch (PluginException e) {
      if (Configuration.namesVersionFlag(arguments)) {
        // Print the version even if a drop-in plugin is broken, because installers need the
        // version.
        write(
            FileDescriptor.out,
            Help.version(Plugins.of(List.of())) + "Plugins: " + e.getMessage() + "\n");
        return 0;
      }
      log.log(Level.FATAL, "failed to start", field("error", String.valueOf(e.getMessage())));
      return 1;
    } catch (StartRefusal e) {
      log.log(Level.FATAL, "failed to start", field("error", String.valueOf(e.getMessage())));
      return 1;
    } catch (IOException e) {
      log.error("cannot open the log", field("error", FileFailure.describe(e)));
      return 1;
    }
    logNotices(configuration, log);
    StartupCacheCheck.warnIfUnused(log);
    ProcessName.set(log);
    HeapTrimmer.start();
    log.info(
        "Running: ",
        field("args", configuration.withoutSecrets(arguments)),
        field("release", Release.current().name()));
    return serve(config, log, factory, container);
  }

  /** Logs the options that are ignored or adjusted. */
  public static void logNotices(Configuration configuration, EventLog log) {
    for (Configuration.Notice notice : configuration.notices()) {
      log.log(
          notice.warning() ? Level.WARN : Level.INFO,
          notice.message(),
          field(notice.field(), notice.value()));
    }
  }

  private static int serve(
      ServerConfig config,
      EventLog log,
      BiFunction<ServerConfig, EventLog, Server> factory,
      Optional<Container> container) {
    LibraryLog.install(log);
    try {
      StopSignal signal = StopSignal.install(log);
      boolean acceptsTls = config.values().acceptsTls();
      Supplier<Server> servers =
          () -> {
            Server next = factory.apply(config, log);
            next.allowRestart(signal.received());
            container.ifPresent(
                image -> next.whenOpened(() -> image.recordAddress(config.values(), log)));
            if (acceptsTls) {
              signal.onHangup(next::refreshCertificates);
            }
            return next;
          };

      StartedServer started = StartedServer.start(servers, signal.received());
      Server server = started.server();
      if (!started.addresses().isEmpty()) {
        SystemdNotifier.notifyReady(System.getenv(SystemdNotifier.VARIABLE), log);
      }
      var _ = CompletableFuture.anyOf(signal.received(), server.departed()).join();
      boolean departed = !signal.received().isDone();
      if (departed && !server.needsOperator()) {
        log.error(
            "server error",
            field("error", "the member has been permanently removed from the cluster"));
        log.warn(
            "data-dir used by this member must be removed",
            field("data-dir", config.dataDir().toString()));
      }
      server.stop();
      if (!departed) {
        signal.raise();
      }
      return server.needsOperator() ? 1 : 0;
    } catch (StartFailure e) {
      return 1; // The server has logged the cause.
    } catch (Exception | LinkageError e) {
      log.log(Level.FATAL, "failed to start", field("error", e));
      return 1;
    }
  }

  /** Opens the event log on the configured outputs. */
  public static EventLog open(LogOptions config) throws IOException {
    List<OutputStream> outputs = new ArrayList<>();
    for (String output : config.outputs()) {
      outputs.add(
          switch (output) {
            case "stderr" -> stderr();
            case "stdout" -> new FileOutputStream(FileDescriptor.out);
            case LogOptions.JOURNAL -> new JournalOutput(JournalOutput.SOCKET, stderr());
            default ->
                config.rotation().isPresent()
                    ? openRotating(Path.of(output), config.rotation().get())
                    : RotatingFile.append(Path.of(output));
          });
    }
    return new JsonEventLog(
        outputs,
        config.level(),
        config.json() ? JsonEventLog.Form.JSON : JsonEventLog.Form.CONSOLE);
  }

  /** As in etcd, only a log that is rotated gets its directory created. */
  private static OutputStream openRotating(Path file, RotatingFile.Policy policy)
      throws IOException {
    Files.createDirectories(file.toAbsolutePath().resolveSibling(""));
    return RotatingFile.open(file, policy);
  }

  private static OutputStream stderr() {
    return new FileOutputStream(FileDescriptor.err);
  }

  @SuppressWarnings("resource") // The standard streams stay open.
  private static void write(FileDescriptor descriptor, String text) {
    // A PrintStream ignores a closed pipe, as after "cairn --help | head".
    new PrintStream(new FileOutputStream(descriptor), true, StandardCharsets.UTF_8).print(text);
  }
}
