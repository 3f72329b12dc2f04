// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.admission;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.kernel.admission.PrefixShares.Share;
import io.cairn.kernel.cluster.AlarmRegistry;
import io.cairn.kernel.command.Command;
import io.cairn.kernel.index.IndexCursor;
import io.cairn.kernel.request.ServiceContext;
import io.cairn.kernel.request.StoreFutures;
import io.cairn.spi.environment.EventLog.Field;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.storage.StorageException;
import io.cairn.spi.store.Alarm;
import io.cairn.spi.store.Operation;
import io.cairn.spi.store.Reason;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Limits the size of the store. Above the quota lies a {@link Reserve} of a tenth. When that is
 * used up, the member raises the alarm, which stops writes on all members until an operator clears
 * it.
 */
@OnLane("admission")
final class Quota {
  /**
   * A reserve that holds fewer of the largest requests would be gone before it protects anybody.
   */
  private static final int RESERVE_REQUESTS_MIN = 4;

  /** The reserve is used up when it cannot hold a write of at most this size. */
  private static final int SMALL_WRITE_BYTES = 1024;

  final Refusals refusals;

  private final ServiceContext context;
  private final SpaceAccount account;
  private final AlarmRegistry alarms;
  private final Runnable explain;
  private final Refusals explanations;
  private final Reserve reserve;
  private final long quotaBytes;
  private final long reserveBytes;
  private CompletableFuture<?> raising = CompletableFuture.allOf();

  /** Creates the quota. {@code explain} logs what fills the store. */
  Quota(ServiceContext context, SpaceAccount account, AlarmRegistry alarms, Runnable explain) {
    this.context = context;
    this.account = account;
    this.alarms = alarms;
    this.explain = explain;
    this.refusals = new Refusals(context);
    this.explanations = new Refusals(context);
    this.quotaBytes = context.options().effectiveQuotaBytes();
    long tenth = quotaBytes / 10;
    boolean isUseful = tenth / RESERVE_REQUESTS_MIN >= context.options().maxRequestBytes();
    // The heap has no room above the quota.
    this.reserveBytes = isUseful && !context.options().memory().holdsData() ? tenth : 0;
    this.reserve = new Reserve(context.statePublisher(), IndexCursor::recordBytes);
  }

  /** Whether this many more bytes certainly fit below the quota. */
  @OnLane("any")
  boolean fits(long bytes) {
    return account.usedBytes() + bytes < quotaBytes;
  }

  /** Whether they do not fit by current figures. */
  boolean isExceededBy(long bytes) {
    if (!fits(bytes) && !account.isCurrent()) {
      try {
        var _ = account.measure();
      } catch (StorageException.Refused _) {
        // The engine has failed, so this member is about to stop. It must not stop the others.
        return false;
      }
    }
    return !fits(bytes);
  }

  /**
   * Returns a future that fails if {@code write} is refused.
   *
   * @param bytes what the write and those in flight add at most
   */
  CompletableFuture<?> judge(Operation write, long bytes) {
    if (!isExceededBy(bytes)) {
      return CompletableFuture.allOf();
    }
    long excess = account.usedBytes() - quotaBytes;
    if (reserveBytes == 0 || excess + Math.min(bytes, SMALL_WRITE_BYTES) >= reserveBytes) {
      return StoreFutures.then(raiseAlarm(), _ -> StoreFutures.refused(new Reason.NoSpace()));
    }
    Optional<Share> refused = reserve.findRefusal(write, excess + bytes, reserveBytes);
    if (refused.isEmpty()) {
      return CompletableFuture.allOf();
    }
    if (refusals.add(refused.get().name())) {
      warn(
          "the store has reached its quota, so puts below this prefix are refused; smaller"
              + " prefixes go on. Delete keys and compact, or raise --quota-backend-bytes",
          field("prefix", refused.get().name()),
          field("percent-of-store", Math.round(100 * refused.get().part())));
    }
    if (explanations.add("")) {
      explain.run();
    }
    return StoreFutures.refused(new Reason.NoSpace());
  }

  /** Whether puts were refused of late, and a large one may still be. */
  @OnLane("any")
  boolean isRefusing() {
    return refusals.hasRecent() && !fits(context.options().maxRequestBytes());
  }

  /** Warns if the store does not fit, or if an alarm refuses puts although it does. */
  @OnLane("any")
  void warnAtStart(boolean isOverQuota) {
    if (isOverQuota) {
      warn(
          "this member begins above its quota, so it refuses puts below the largest prefixes. At a"
              + " tenth above, it raises the alarm NOSPACE for all members. If it is new or has"
              + " another backend, restart it with a larger --quota-backend-bytes");
    } else if (!alarms.list(Alarm.Kind.NOSPACE).isEmpty()) {
      warn(
          "the store fits into this member's quota, but the alarm NOSPACE still refuses all puts."
              + " Run 'etcdctl alarm disarm' when it fits on all members");
    }
  }

  /** Logs a warning with the sizes. */
  private void warn(String message, Field... more) {
    List<Field> fields = new ArrayList<>(List.of(more));
    fields.add(field("quota-size-bytes", quotaBytes));
    fields.add(field("current-db-size-bytes", account.usedBytes()));
    context.log().warn(message, fields.toArray(Field[]::new));
  }

  /** The future also completes if the alarm cannot be raised. Writes are refused either way. */
  private CompletableFuture<?> raiseAlarm() {
    Alarm alarm = new Alarm(context.options().memberId(), Alarm.Kind.NOSPACE);
    if (raising.isDone() && !alarms.list(alarm.kind()).contains(alarm)) {
      warn("message exceeded backend quota; raising alarm");
      explain.run();
      Command.AlarmCommand command = new Command.AlarmCommand(Alarm.Action.ACTIVATE, alarm);
      raising = context.proposer().propose(command).handle((_, _) -> true);
    }
    return raising;
  }
}
