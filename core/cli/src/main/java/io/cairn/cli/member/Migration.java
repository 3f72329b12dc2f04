// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.member;

import io.cairn.cli.command.LockTimeout;
import io.cairn.kernel.directory.EngineSwap;
import io.cairn.operations.BackendSource;
import io.cairn.operations.ProgressLine;
import io.cairn.operations.ToolException;
import io.cairn.restore.migration.EngineCopy;
import io.cairn.spi.storage.StorageBackend;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Changes the backend of a stopped member's data directory.
 *
 * <p>The consensus log needs no change, because the new engine has the same applied index as the
 * old engine. {@link EngineSwap} lists the outcome of a crash at each step.
 */
final class Migration {
  private final Path dataDir;
  private final StoppedMember member;
  private final BackendSource backends;
  private final Optional<Path> pluginsDir;
  private final ProgressLine progress;

  Migration(
      Path dataDir,
      LockTimeout timeout,
      BackendSource backends,
      Optional<Path> pluginsDir,
      ProgressLine progress) {
    this.dataDir = dataDir;
    this.member = new StoppedMember(dataDir, timeout);
    this.backends = backends;
    this.pluginsDir = pluginsDir;
    this.progress = progress;
  }

  /** Runs the migration, and returns a one-line summary. */
  String run(String from, String to, long quotaBytes, Consumer<String> warn) throws ToolException {
    if (from.equals(to)) {
      throw new ToolException("--from and --to both name the backend '" + from + "'");
    }
    StorageBackend source = durable(from);
    StorageBackend target = durable(to);
    return member.locked(() -> {
      EngineSwap engines = member.engines();
      String resumed = engines.resume();
      String written = member.identity().backend();
      if (to.equals(resumed)) {
        return "finished an earlier migration: '%s' now uses backend '%s'".formatted(dataDir, to);
      }
      if (!written.equals(from)) {
        throw new ToolException(
            "the data directory '%s' was written by backend '%s', not by '%s'"
                .formatted(dataDir, written, from));
      }
      Copy copy = copy(engines, source, target);
      EngineCopy.Content content = copy.content();
      // The quota counts at most the bytes of the rows.
      long before = Math.min(copy.oldBytes(), content.bytes()) >> 20;
      long after = Math.min(copy.newBytes(), content.bytes()) >> 20;
      String growth =
          "the store counts about %d MiB toward the quota with '%s', in place of %d MiB"
              .formatted(after, to, before);
      if (after > Math.max(before, quotaBytes >> 20)) {
        engines.discard();
        throw new ToolException(
            "%s, so this member would stop the cluster's writes; nothing was changed. Give the members and this command a larger %s"
                .formatted(growth, MigrateCommand.QUOTA));
      }
      engines.complete(to.isEmpty() ? target.descriptor().name() : to);
      if (after > before) {
        warn.accept(
            "Warning: "
                + growth
                + ". The member's "
                + MigrateCommand.QUOTA
                + " must be above that");
      }
      return "migrated '%s' from '%s' to '%s': %d rows, %d MiB, revision %d"
          .formatted(dataDir, from, to, content.rows(), content.bytes() >> 20, content.revision());
    });
  }

  private StorageBackend durable(String name) throws ToolException {
    StorageBackend backend = backends.require(name, pluginsDir);
    if (!backend.descriptor().offers(StorageBackend.DURABLE)) {
      throw new ToolException(
          "the backend '" + name + "' keeps no data when a member stops, so it cannot be migrated");
    }
    return backend;
  }

  private Copy copy(EngineSwap exchange, StorageBackend source, StorageBackend target)
      throws IOException {
    try (StorageEngine present = member.open(source, exchange.current())) {
      return copy(exchange, present, target);
    }
  }

  private Copy copy(EngineSwap exchange, StorageEngine present, StorageBackend target)
      throws IOException {
    String directory = exchange.begin();
    try {
      EngineCopy.Content copied;
      progress.plan(2);
      long total = EngineCopy.countRows(present, progress::counted);
      ProgressLine.Step copying = progress.rows("copying", total);
      try (StorageEngine next = member.open(target, directory)) {
        copied = EngineCopy.copy(present, next, (rows, _) -> copying.at(rows));
      }
      copying.end();
      // Reopen the engine, so that the comparison sees what the member will see at its next start.
      ProgressLine.Step comparing = progress.rows("comparing", total);
      try (StorageEngine next = member.open(target, directory)) {
        var _ = EngineCopy.compare(present, next, (rows, _) -> comparing.at(rows));
        comparing.end();
        return new Copy(copied, present.size().inUseBytes(), next.size().inUseBytes());
      }
    } catch (StorageException | IllegalStateException failure) {
      discard(exchange, failure);
      throw failure;
    }
  }

  /** Removes the incomplete copy to free its space, because the disk may be full. */
  private static void discard(EngineSwap exchange, RuntimeException failure) {
    try {
      exchange.discard();
    } catch (IOException e) {
      failure.addSuppressed(e);
    }
  }

  /** A finished copy, with the bytes that the old and the new engine use. */
  private record Copy(EngineCopy.Content content, long oldBytes, long newBytes) {}
}
