// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.maintenance;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.kernel.cluster.AlarmRegistry;
import io.cairn.kernel.command.Command;
import io.cairn.kernel.request.ServiceContext;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.Alarm;
import java.util.concurrent.TimeUnit;

/**
 * Clears the {@code CORRUPT} alarm of this member after a rebuild. The command is proposed
 * directly, because the maintenance service refuses requests on a learner.
 */
@ThreadSafe
public final class CorruptionAlarm {
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final ServiceContext context;
  private final AlarmRegistry alarms;
  private final Alarm own;

  /** Creates a handle for the corruption alarm of the member that {@code context} describes. */
  public CorruptionAlarm(ServiceContext context, AlarmRegistry alarms) {
    this.context = context;
    this.alarms = alarms;
    this.own = new Alarm(context.options().memberId(), Alarm.Kind.CORRUPT);
  }

  /**
   * Clears the alarm. A failed attempt is retried unless the member has stopped. The member must be
   * up to date.
   *
   * @param whenCleared runs at once if the alarm is not raised, and otherwise on the background
   *     lane after the alarm has been cleared
   */
  public void clear(Runnable whenCleared) {
    if (alarms.list(Alarm.Kind.CORRUPT).contains(own)) {
      var command = new Command.AlarmCommand(Alarm.Action.DEACTIVATE, own);
      var cleared =
          context
              .tasks()
              .retry(RETRY_NANOS, () -> context.proposer().propose(command), this::goesOn);
      context
          .background()
          .whenDone(
              cleared,
              (_, failure) -> {
                if (failure == null) {
                  whenCleared.run();
                }
              });
    } else {
      whenCleared.run();
    }
  }

  private boolean goesOn(Throwable failure) {
    context
        .log()
        .warn(
            "cannot clear the CORRUPT alarm of this member; retrying",
            field("error", failure.toString()));
    return true;
  }
}
