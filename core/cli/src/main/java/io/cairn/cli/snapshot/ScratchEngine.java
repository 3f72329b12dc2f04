// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.snapshot;

import io.cairn.cli.command.ScratchDirectory;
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
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/**
 * A temporary engine that holds a copy of a store. The engine's directory is readable only by its
 * owner.
 */
public final class ScratchEngine implements AutoCloseable {
  /**
   * A placeholder member, because a backup file must name at least one. A restore replaces the
   * placeholder.
   */
  private static final List<ConfigurationChange> FOUNDERS =
      List.of(
          MemberChange.ofInitialMember(1, "default", List.of("http://localhost:2380")).encode());

  private final ScratchDirectory scratch;
  private final StorageBackend backend;

  private @Nullable StorageEngine engine;

  /** Creates the directory early, so that a failure is reported before the store is read. */
  public ScratchEngine(
      ParseResult arguments, BackendSource backends, Path defaultParent, EventLog log)
      throws IOException, ToolException {
    this.backend =
        backends.require(
            arguments.matchedOptionValue(RestoredMemberOptions.BACKEND, ""),
            SharedOptions.path(arguments, SharedOptions.PLUGINS_DIR));
    this.scratch = new ScratchDirectory(arguments, defaultParent, log);
  }

  public static CommandSpec addOptions(CommandSpec command, String defaultParent) {
    return command
        .addOption(ScratchDirectory.option(defaultParent))
        .addOption(
            SharedOptions.text(
                RestoredMemberOptions.BACKEND,
                "BACKEND",
                "The storage backend of the temporary copy."));
  }

  /** The directory, which may hold other temporary files too. */
  public Path directory() {
    return scratch.path();
  }

  /** Creates the engine, and writes {@code source} to it. */
  public Restoration.Content fill(RestoreSource source) throws IOException {
    FileDisk disk = new FileDisk(directory());
    disk.createDirectories("engine");
    StorageEngine opened = OfflineEngine.open(disk, backend, "engine");
    engine = opened;
    return new Restoration(source, FOUNDERS, 0).fill(opened, (_, _) -> {});
  }

  /** Verifies the result of {@link #fill} by reading it back, and opens a view of the engine. */
  public StorageView verify(Restoration.Content content, ProgressLine progress) {
    StorageEngine filled = Objects.requireNonNull(engine);
    RestoredMember.compare(filled, content, directory().toString(), progress);
    return filled.view();
  }

  @Override
  public void close() {
    try (scratch) {
      if (engine != null) {
        engine.close();
      }
    }
  }
}
