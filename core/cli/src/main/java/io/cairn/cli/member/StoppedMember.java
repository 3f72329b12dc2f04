// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.member;

import io.cairn.cli.command.LockTimeout;
import io.cairn.environment.FileDisk;
import io.cairn.environment.FileFailure;
import io.cairn.environment.SystemTime;
import io.cairn.kernel.directory.EngineSwap;
import io.cairn.kernel.directory.MemberDirectory;
import io.cairn.kernel.directory.MemberIdentity;
import io.cairn.kernel.directory.Repair;
import io.cairn.kernel.directory.Repairs;
import io.cairn.operations.OfflineEngine;
import io.cairn.operations.ToolException;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.storage.StorageBackend;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageException;
import io.cairn.spi.storage.files.DirectoryLock;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The data directory of a member that is not running. */
final class StoppedMember {
  private final Path dataDir;
  private final FileDisk disk;
  private final MemberDirectory directory;
  private final LockTimeout timeout;

  /** An action that a command performs on the data directory. */
  @FunctionalInterface
  interface Work<R> {
    R run() throws IOException, ToolException;
  }

  StoppedMember(Path dataDir, LockTimeout timeout) {
    this.dataDir = dataDir;
    this.disk = new FileDisk(dataDir);
    this.directory = new MemberDirectory(disk, dataDir.toString());
    this.timeout = timeout;
  }

  /** Runs {@code work} with the data directory locked, so that no member can open it. */
  <R> R locked(Work<R> work) throws ToolException {
    return locked(true, work);
  }

  <R> R locked(boolean needsIdentity, Work<R> work) throws ToolException {
    try {
      // Locking creates a file, so first read the identity to verify that this is a Cairn data
      // directory.
      if (needsIdentity) {
        var _ = identity();
      }
      try (DirectoryLock _ = timeout.acquire(disk.resolve(MemberDirectory.MEMBER))) {
        return work.run();
      }
    } catch (AccessDeniedException e) {
      throw new ToolException(
          ("cannot use the data directory '%s': permission denied for '%s'; run this "
                  + "command as the user that runs the server")
              .formatted(dataDir, e.getFile()),
          e);
    } catch (IOException e) {
      throw new ToolException(
          "cannot use the data directory '" + dataDir + "': " + FileFailure.describe(e), e);
    } catch (StorageException | IllegalStateException e) {
      throw new ToolException(e.getMessage(), e);
    }
  }

  /** Reads the member's identity, which includes its current backend. */
  MemberIdentity identity() throws IOException, ToolException {
    Optional<MemberIdentity> found = directory.read();
    return found.orElseThrow(
        () -> new ToolException("there is no member in the data directory '" + dataDir + "'"));
  }

  static boolean hasIdentity(Path dataDir) {
    return Files.exists(dataDir.resolve(MemberDirectory.MEMBER).resolve("FORMAT"));
  }

  /** Lists the data directories that unfinished rejoins have set aside, newest first. */
  List<Path> listKeptByRejoin(EventLog log) throws IOException {
    Repairs repairs = new Repairs(disk, new SystemTime(), log, 0);
    repairs.load();
    return repairs.history().reversed().stream()
        .takeWhile(repair -> repair.state() != Repair.State.FINISHED)
        .map(repair -> dataDir.resolve("repairs/" + repair.number()))
        .filter(StoppedMember::hasIdentity)
        .toList();
  }

  /** Returns the helper that swaps the engines in this data directory. */
  EngineSwap engines() {
    return new EngineSwap(disk, directory);
  }

  /** Opens the engine in a subdirectory of the data directory. */
  StorageEngine open(StorageBackend backend, String subdirectory) throws IOException {
    return OfflineEngine.open(disk, backend, subdirectory);
  }
}
