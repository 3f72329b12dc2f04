// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.command;

import io.cairn.kernel.command.Command.ArchiveTimeline;
import io.cairn.kernel.command.Command.LeaseCheckpoint;
import io.cairn.kernel.command.Command.LeaseCheckpoint.Remaining;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The forms in which releases without {@linkplain Feature features} log three commands. A new
 * command gets no such form.
 *
 * <p>Two of the forms are checkpoints of lease 0, which never exists. A single row holds the id of
 * a timeline. Two leading rows hold the conditions of the other rows.
 */
public final class OlderForms {
  private OlderForms() {}

  /** Returns a form of {@code command} that all members can apply, or null if there is none. */
  public static @Nullable Command<?> forCluster(Command<?> command, Predicate<Feature> inUse) {
    Feature needed = command.feature();
    if (needed == null || inUse.test(needed)) {
      return command;
    }
    return switch (command) {
      case ArchiveTimeline(long id) -> new LeaseCheckpoint(List.of(new Remaining(0, id)));
      case LeaseCheckpoint(List<Remaining> leases, long term, long grant) -> {
        Stream<Remaining> conditions = Stream.of(new Remaining(0, term), new Remaining(0, grant));
        yield new LeaseCheckpoint(Stream.concat(conditions, leases.stream()).toList());
      }
      case Command.PluginLogin(var login) -> new Command.Auth(login.request());
      default -> null;
    };
  }

  /** Returns the command that a logged checkpoint with these rows stands for. */
  static Command<?> ofCheckpoint(List<Remaining> rows) {
    if (rows.isEmpty() || rows.getFirst().id() != 0) {
      return new LeaseCheckpoint(rows);
    }
    long first = rows.getFirst().ttlSeconds();
    if (rows.size() == 1) {
      return new ArchiveTimeline(first);
    }
    return first == 0
        ? new LeaseCheckpoint(rows)
        : new LeaseCheckpoint(rows.subList(2, rows.size()), first, rows.get(1).ttlSeconds());
  }
}
