// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.snapshot;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.cli.command.SharedOptions;
import io.cairn.cli.member.RestoredMemberOptions;
import io.cairn.environment.FileDisk;
import io.cairn.kernel.cluster.MemberChange;
import io.cairn.operations.BackendSource;
import io.cairn.operations.OfflineEngine;
import io.cairn.operations.ProgressLine;
import io.cairn.operations.ToolException;
import io.cairn.operations.restore.RestoredMember;
import io.cairn.restore.Restoration;
import io.cairn.restore.RestoreSource;
import io.cairn.spi.consensus.ConfigurationChange;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.storage.StorageBackend;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageView;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/**
 * A temporary engine that holds a copy of a store. The engine's directory is readable only by its
 * owner.
 */
public final class ScratchEngine implements AutoCloseable {
  private static final String DIRECTORY = "--scratch-dir";

  /**
   * A placeholder member, because a backup file must name at least one. A restore replaces the
   * placeholder.
   */
  private static final List<ConfigurationChange> FOUNDERS =
      List.of(
          MemberChange.ofInitialMember(1, "default", List.of("http://localhost:2380")).encode());

  private final Path directory;
  private final StorageBackend backend;
  private final EventLog log;

  /** A shutdown hook that removes the unencrypted data if the process is interrupted. */
  private final Thread cleanup = new Thread(this::remove);

  private @Nullable StorageEngine engine;

  /** Creates the directory early, so that a failure is reported before the store is read. */
  public ScratchEngine(
      ParseResult arguments, BackendSource backends, Path defaultParent, EventLog log)
      throws IOException, ToolException {
    this.backend =
        backends.require(
            arguments.matchedOptionValue(RestoredMemberOptions.BACKEND, ""),
            SharedOptions.path(arguments, SharedOptions.PLUGINS_DIR));
    Path parent = SharedOptions.path(arguments, DIRECTORY).orElse(defaultParent).toAbsolutePath();
    if (!Files.isDirectory(parent)) {
      throw new ToolException("the directory '" + parent + "' does not exist");
    }
    this.directory = Files.createTempDirectory(parent, "cairn-scratch-");
    this.log = log;
    Runtime.getRuntime().addShutdownHook(cleanup);
  }

  public static CommandSpec addOptions(CommandSpec command, String defaultParent) {
    return command
        .addOption(
            SharedOptions.text(
                DIRECTORY,
                "DIR",
                "Where a temporary copy of the store is kept; by default " + defaultParent + "."))
        .addOption(
            SharedOptions.text(
                RestoredMemberOptions.BACKEND,
                "BACKEND",
                "The storage backend of the temporary copy."));
  }

  /** The directory, which may hold other temporary files too. */
  public Path directory() {
    return directory;
  }

  /** Creates the engine, and writes {@code source} to it. */
  public Restoration.Content fill(RestoreSource source) throws IOException {
    FileDisk disk = new FileDisk(directory);
    disk.createDirectories("engine");
    StorageEngine opened = OfflineEngine.open(disk, backend, "engine");
    engine = opened;
    return new Restoration(source, FOUNDERS, 0).fill(opened, (_, _) -> {});
  }

  /** Verifies the result of {@link #fill} by reading it back, and opens a view of the engine. */
  public StorageView verify(Restoration.Content content, ProgressLine progress) {
    StorageEngine filled = Objects.requireNonNull(engine);
    RestoredMember.compare(filled, content, directory.toString(), progress);
    return filled.view();
  }

  @Override
  public void close() {
    try {
      if (engine != null) {
        engine.close();
      }
    } finally {
      remove();
      var _ = Runtime.getRuntime().removeShutdownHook(cleanup);
    }
  }

  private void remove() {
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.toList().reversed()) {
        var _ = Files.deleteIfExists(file);
      }
    } catch (IOException | UncheckedIOException e) {
      log.warn(
          "cannot remove the temporary copy of the store",
          field("directory", directory.toString()),
          field("error", e.toString()));
    }
  }
}
