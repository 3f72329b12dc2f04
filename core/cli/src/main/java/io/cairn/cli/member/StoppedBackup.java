// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.member;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.cli.command.ConsoleLog;
import io.cairn.cli.command.GlobalOptions;
import io.cairn.cli.command.LockTimeout;
import io.cairn.cli.command.ScratchDirectory;
import io.cairn.cli.command.SharedOptions;
import io.cairn.cli.command.Terminal;
import io.cairn.environment.FileDisk;
import io.cairn.environment.FileFailure;
import io.cairn.kernel.backup.DatabaseContent;
import io.cairn.kernel.backup.DatabaseFile;
import io.cairn.kernel.cluster.MemberRegistry;
import io.cairn.kernel.cluster.Membership;
import io.cairn.kernel.directory.DamageMarks;
import io.cairn.kernel.directory.EngineDirectories;
import io.cairn.kernel.directory.Marks;
import io.cairn.kernel.directory.MemberDirectory;
import io.cairn.kernel.directory.MemberIdentity;
import io.cairn.kernel.state.StoredNumbers;
import io.cairn.operations.BackendSource;
import io.cairn.operations.OfflineEngine;
import io.cairn.operations.OfflineLog;
import io.cairn.operations.ToolException;
import io.cairn.spi.consensus.ConsensusException;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.storage.StorageBackend;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageException;
import io.cairn.spi.storage.StorageView;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/**
 * The backup of a stopped member, which needs no majority and no login. It recovers a temporary
 * copy of the directory as a start would, and applies the whole log as a takeover does.
 */
public final class StoppedBackup {
  private static final String ACCEPT = "--accept-data-loss";
  private static final String CONSENSUS = "--consensus";

  private final Path dataDir;
  private final LockTimeout timeout;
  private final BackendSource backends;
  private final Optional<Path> pluginsDir;
  private final OfflineLog consensusLog;
  private final boolean acceptsLoss;
  private final EventLog log;

  public StoppedBackup(
      Path dataDir, ParseResult arguments, BackendSource backends, Terminal terminal)
      throws ToolException {
    this.dataDir = dataDir;
    this.timeout = GlobalOptions.timeout(arguments, terminal);
    this.backends = backends;
    this.pluginsDir = SharedOptions.path(arguments, SharedOptions.PLUGINS_DIR);
    this.consensusLog = backends.log(arguments.matchedOptionValue(CONSENSUS, ""), pluginsDir);
    this.acceptsLoss = arguments.matchedOptionValue(ACCEPT, false);
    this.log = new ConsoleLog(terminal.err());
  }

  public static CommandSpec addOptions(CommandSpec save) {
    return save.addOption(
            SharedOptions.text(
                SharedOptions.DATA_DIR,
                "DIR",
                "Read a stopped member instead, with its log. The directory is not changed."))
        .addOption(ScratchDirectory.option("next to the file"))
        .addOption(
            SharedOptions.text(
                CONSENSUS, "ENGINE", "The stopped member's consensus engine, if not the default."))
        .addOption(
            SharedOptions.toggle(
                ACCEPT,
                "Save a stopped member although its log is unreadable or its data damaged."))
        .addOption(SharedOptions.pluginsDir());
  }

  /** Writes the backup, and returns its revision. {@code scratch} is an empty directory. */
  public long writeTo(OutputStream out, Path scratch) throws IOException, ToolException {
    StoppedMember member = new StoppedMember(dataDir, timeout);
    List<Path> kept = member.listKeptByRejoin(log);
    // A rejoin moves the identity first, and creates the new one after it has moved all files.
    boolean isMoving = !kept.isEmpty() && !StoppedMember.hasIdentity(dataDir);
    List<Path> sources =
        isMoving ? kept : Stream.concat(Stream.of(dataDir), kept.stream()).toList();
    return member.locked(
        !isMoving,
        () -> {
          for (int i = 0; i < sources.size(); i++) {
            Path source = sources.get(i);
            var copy =
                new MemberCopy(
                    scratch.resolve("copy-" + i),
                    consensusLog.consensus().stoppedMember()::ownsLogFile);
            copy.add(source);
            if (isMoving && i == 0) {
              copy.add(dataDir);
            }
            OptionalLong revision = save(source, new FileDisk(copy.target()), out);
            if (revision.isPresent()) {
              return revision.getAsLong();
            }
          }
          throw new ToolException(
              "the member in '%s' has not stored its cluster's data yet; take the backup from another member"
                  .formatted(dataDir));
        });
  }

  /** Saves the copy of {@code source}, unless that has never received its cluster's data. */
  private OptionalLong save(Path source, FileDisk copy, OutputStream out)
      throws IOException, ToolException {
    MemberIdentity self = new MemberDirectory(copy, source.toString()).read().orElseThrow();
    if (self.boot() == 0) {
      return OptionalLong.empty();
    }
    StorageBackend backend = backends.require(self.backend(), pluginsDir);
    if (!backend.descriptor().offers(StorageBackend.DURABLE)) {
      throw new ToolException("the backend of '" + source + "' keeps no data on the disk");
    }
    List<String> doubts = new ArrayList<>();
    try (StorageEngine engine = open(copy, self, backend, doubts)) {
      new DamageMarks(copy)
          .findCause()
          .ifPresent(
              cause -> doubts.add("its storage is marked as damaged (" + cause.text() + ")"));
      if (new Marks(copy).has(Marks.Mark.CALLED)) {
        doubts.add("it is a new store, which was founded while its cluster ran on other members");
      }
      boolean isReplayed = replay(copy, self, engine, doubts);
      try (StorageView view = engine.view()) {
        // A member that is catching up has only a part of what was written before it was added.
        Membership members = MemberRegistry.read(view);
        boolean hasJoined =
            members.findMember(self.memberId()).isPresent() || members.isRemoved(self.memberId());
        if (!hasJoined && (isReplayed || members.members().isEmpty())) {
          return OptionalLong.empty();
        }
        report(source, doubts);
        write(view, out);
        return OptionalLong.of(StoredNumbers.of(view).revision());
      }
    }
  }

  /** Opens the engine that a start would use, which may be a snapshot that was just received. */
  private StorageEngine open(
      FileDisk copy, MemberIdentity self, StorageBackend backend, List<String> doubts)
      throws IOException {
    EngineDirectories.Opener opener =
        directory -> {
          try {
            return OfflineEngine.open(copy, backend, directory);
          } catch (IOException e) {
            throw new StorageException.Failed("cannot open '" + copy.resolve(directory) + "'", e);
          }
        };
    try {
      return new EngineDirectories(copy, opener, () -> consensusLog.truncatedIndex(copy, self, log))
          .open();
    } catch (ConsensusException e) {
      doubts.add("its log cannot tell whether a received snapshot has replaced its storage");
      return new EngineDirectories(copy, opener, () -> 0).open();
    }
  }

  /** Returns whether the whole log has been applied. */
  private boolean replay(
      FileDisk copy, MemberIdentity self, StorageEngine engine, List<String> doubts)
      throws IOException {
    try {
      consensusLog.replay(copy, self, engine, log);
      return true;
    } catch (ConsensusException | IllegalStateException e) {
      doubts.add("its log cannot be applied (" + e.getMessage() + ")");
      return false;
    }
  }

  private void report(Path source, List<String> doubts) throws ToolException {
    if (!source.equals(dataDir)) {
      log.warn(
          "the member has not finished rejoining its cluster, so its former data is saved",
          field("path", source.toString()));
    }
    if (doubts.isEmpty()) {
      return;
    }
    String problem =
        "the backup of '%s' may lack acknowledged writes, because %s"
            .formatted(source, String.join(", and ", doubts));
    if (!acceptsLoss) {
      throw new ToolException(
          problem
              + ". Take the backup from a running member, or from another directory. If there is"
              + " none, add "
              + ACCEPT);
    }
    log.warn(problem);
  }

  private static void write(StorageView view, OutputStream out) throws ToolException {
    try (DatabaseFile database = new DatabaseFile(DatabaseContent.of(view))) {
      database.write(out, _ -> {});
    } catch (IOException e) {
      throw new ToolException("cannot save the backup: " + FileFailure.describe(e), e);
    }
  }
}
