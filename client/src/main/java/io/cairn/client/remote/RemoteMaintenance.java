// SPDX-License-Identifier: Apache-2.0
package io.cairn.client.remote;

import io.cairn.spi.store.Alarm;
import io.cairn.spi.store.BackupStream;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.FieldReader;
import io.cairn.spi.store.FieldWriter;
import io.cairn.spi.store.MaintenanceService;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;

/**
 * The messages of the service Maintenance. They concern the member that the client currently uses.
 */
record RemoteMaintenance(Connection connection) implements MaintenanceService {
  static final Rpc STATUS = Rpc.read("Maintenance/Status");

  /** A status lists its alarms as error texts. */
  private static final Pattern ALARM =
      Pattern.compile("(?:memberID:\\s*(\\d+)\\s+)?alarm:\\s*(NOSPACE|CORRUPT)");

  @Override
  public CompletionStage<Alarms> alarm(Caller caller, Alarm.Action action, Alarm alarm) {
    String name = "Maintenance/Alarm";
    return connection.call(
        action == Alarm.Action.GET ? Rpc.read(name) : Rpc.write(name),
        new FieldWriter().constant(1, action).number(2, alarm.memberId()).constant(3, alarm.kind()),
        all ->
            new Alarms(
                all.header(),
                all.messages(
                    2, each -> new Alarm(each.number(1), each.constant(2, Alarm.Kind.values())))));
  }

  @Override
  public CompletionStage<Status> status(Caller caller) {
    return connection.call(STATUS, new FieldWriter(), RemoteMaintenance::decodeStatus);
  }

  @Override
  public CompletionStage<Void> defragment(Caller caller) {
    return withoutResult("Maintenance/Defragment", new FieldWriter());
  }

  @Override
  public CompletionStage<Hash> hash(Caller caller) {
    return connection.call(
        Rpc.read("Maintenance/Hash"),
        new FieldWriter(),
        hash -> new Hash(hash.header(), (int) hash.number(2)));
  }

  @Override
  public CompletionStage<KvHash> hashKv(Caller caller, long revision) {
    return connection.call(
        Rpc.read("Maintenance/HashKV"),
        new FieldWriter().number(1, revision),
        hash -> new KvHash(hash.header(), (int) hash.number(2), hash.number(3), hash.number(4)));
  }

  @Override
  public CompletionStage<BackupStream> backup(Caller caller) {
    return CompletableFuture.completedFuture(new RemoteBackup(connection));
  }

  @Override
  public CompletionStage<Void> moveLeader(Caller caller, long target) {
    return withoutResult("Maintenance/MoveLeader", new FieldWriter().number(1, target));
  }

  @Override
  public CompletionStage<Downgrade> downgrade(
      Caller caller, DowngradeAction action, String version) {
    return connection.call(
        Rpc.write("Maintenance/Downgrade"),
        new FieldWriter().constant(1, action).string(2, version),
        response -> new Downgrade(response.header(), response.string(2)));
  }

  @SuppressWarnings("NullAway") // Null is the only value of Void.
  private CompletionStage<Void> withoutResult(String method, FieldWriter request) {
    return connection.call(Rpc.write(method), request, response -> null);
  }

  private static Status decodeStatus(FieldReader status) {
    List<Alarm> alarms =
        status.strings(8).stream()
            .flatMap(error -> ALARM.matcher(error).results())
            .map(alarm ->
                new Alarm(
                    alarm.group(1) == null ? 0 : Long.parseUnsignedLong(alarm.group(1)),
                    Alarm.Kind.valueOf(alarm.group(2))))
            .toList();
    return new Status(
        status.header(),
        status.number(3),
        status.number(9),
        status.number(12),
        status.number(4),
        status.number(5),
        status.number(7),
        status.flag(10),
        status.message(13).string(2),
        alarms,
        status.strings(8).stream().filter(error -> error.startsWith("cairn: ")).toList());
  }
}
