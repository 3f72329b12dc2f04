// SPDX-License-Identifier: Apache-2.0
package io.cairn.server;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.environment.HaltingExit;
import io.cairn.kernel.repair.EngineRebuild;
import io.cairn.member.MemberRun;
import io.cairn.server.process.ProcessRestart;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.ProcessExit;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.storage.StorageException;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Terminates the process after a failure, normally at once. A storage engine failure is an
 * exception, because the log still works. In that case a leader first transfers its leadership, so
 * that clients need not wait for an election. If the engine is damaged and can be rebuilt, the
 * process then restarts itself.
 */
@ThreadSafe
@Singleton
final class StorageFailureExit implements ProcessExit {
  private final EventLog log;

  // An embedding program replaces this before the server starts. A lane reads it after a failure.
  private volatile ProcessExit halt;

  // The server sets this field before it starts the member. A lane reads it when reporting a
  // failure.
  private volatile Predicate<Throwable> repairsAtNextStart = _ -> false;

  // The server sets this field once its store is open. A lane reads it when reporting a failure.
  private volatile @Nullable Runnable handOver;

  // This field is set before the server starts. A lane reads it when reporting a failure.
  private volatile BooleanSupplier mayRestart = () -> false;

  @Inject
  StorageFailureExit(EventLog log) {
    this(log, new HaltingExit(log));
  }

  StorageFailureExit(EventLog log, ProcessExit halt) {
    this.log = log;
    this.halt = halt;
  }

  /**
   * Registers the action that transfers leadership. The action must return once another member is
   * the leader, or after a timeout.
   */
  void handOverWith(Runnable bounded) {
    handOver = bounded;
  }

  /** Reports failures to {@code member}, which may arrange a rebuild. */
  void reportTo(MemberRun member) {
    repairsAtNextStart = member::repairsAtNextStart;
  }

  /** Replaces the termination of the process. */
  void failWith(ProcessExit replacement) {
    halt = replacement;
  }

  /** Sets the condition under which the process may restart itself for a repair. */
  void restartWhile(BooleanSupplier allowed) {
    mayRestart = allowed;
  }

  @Override
  public Error fail(String what, Throwable cause) {
    StorageException failure =
        cause instanceof StorageException direct
            ? direct
            : EngineRebuild.findDamage(cause).orElse(null);
    if (failure == null) {
      throw halt.fail(what, cause);
    }
    String message =
        "the storage engine failed, so this member stops: "
            + (repairsAtNextStart.test(failure)
                ? "its data is damaged, and the next start rebuilds it from the cluster"
                : remedy(failure));
    log.error(message, field("error", failure.toString()));
    Runnable first = handOver;
    if (first != null) {
      first.run();
    }
    // Check again whether a restart can repair the failure. Another lane may have reported the
    // underlying damage in the meantime.
    if (repairsAtNextStart.test(failure)) {
      restartIfAllowed("restarting the process to rebuild the storage engine");
    }
    throw halt.fail(message, cause);
  }

  /**
   * Replaces the process with a new process. Returns only if the restart is not allowed or fails.
   */
  void restartIfAllowed(String message) {
    if (!mayRestart.getAsBoolean()) {
      return;
    }
    log.info(message);
    try {
      ProcessRestart.run();
    } catch (IOException e) {
      log.error("cannot restart the process; start the member again", field("error", e.toString()));
    }
  }

  private static String remedy(StorageException failure) {
    return switch (failure) {
      case StorageException.Full _ -> "free some space on its disk, then start it again";
      case StorageException.Damaged _ ->
          "its data is damaged; check the disk, remove the member and add it again with an empty"
              + " data directory, or restore a backup if it is the only one";
      case StorageException.Failed _, StorageException.InUse _, StorageException.Refused _ ->
          "check its disk and the error, then start it again";
    };
  }
}
