// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.audit;

import io.cairn.kernel.cluster.MemberIds;
import io.cairn.server.audit.Recorder.What;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.Alarm;
import io.cairn.spi.store.BackupStream;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.MaintenanceService;
import java.util.Locale;
import java.util.concurrent.CompletionStage;

/**
 * Records maintenance calls in the audit log. Backups matter most, because a backup contains every
 * key.
 */
@ThreadSafe
record AuditedMaintenance(MaintenanceService maintenance, Recorder recorder)
    implements MaintenanceService {
  @Override
  public CompletionStage<Alarms> alarm(Caller caller, Alarm.Action action, Alarm alarm) {
    return action == Alarm.Action.GET
        ? maintenance.alarm(caller, action, alarm)
        : recorder.call(
            caller,
            What.of("Alarm", "action", action.name().toLowerCase(Locale.ROOT)),
            () -> maintenance.alarm(caller, action, alarm));
  }

  @Override
  public CompletionStage<Status> status(Caller caller) {
    return maintenance.status(caller);
  }

  @Override
  public CompletionStage<Void> defragment(Caller caller) {
    return recorder.call(caller, What.of("Defragment"), () -> maintenance.defragment(caller));
  }

  @Override
  public CompletionStage<Hash> hash(Caller caller) {
    return recorder.call(caller, What.of("Hash"), () -> maintenance.hash(caller));
  }

  @Override
  public CompletionStage<KvHash> hashKv(Caller caller, long revision) {
    return recorder.call(caller, What.of("HashKV"), () -> maintenance.hashKv(caller, revision));
  }

  @Override
  public CompletionStage<BackupStream> backup(Caller caller) {
    return recorder.call(caller, What.of("Snapshot"), () -> maintenance.backup(caller));
  }

  @Override
  public CompletionStage<Void> moveLeader(Caller caller, long target) {
    return recorder.call(
        caller,
        What.of("MoveLeader", "member", MemberIds.text(target)),
        () -> maintenance.moveLeader(caller, target));
  }

  @Override
  public CompletionStage<Downgrade> downgrade(
      Caller caller, DowngradeAction action, String version) {
    return recorder.call(
        caller,
        What.of("Downgrade", "action", action.name().toLowerCase(Locale.ROOT), "version", version),
        () -> maintenance.downgrade(caller, action, version));
  }
}
