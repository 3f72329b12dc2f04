// SPDX-License-Identifier: Apache-2.0
package io.cairn.client.remote;

import io.cairn.spi.store.Caller;
import io.cairn.spi.store.FieldReader;
import io.cairn.spi.store.FieldWriter;
import io.cairn.spi.store.HeaderResult;
import io.cairn.spi.store.LeaseService;
import io.cairn.spi.store.Reason;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** The messages of the service Lease. */
record RemoteLeases(Connection connection, Renewer renewer) implements LeaseService {
  private static final Rpc GRANT = Rpc.write("Lease/LeaseGrant");
  private static final Rpc REVOKE = Rpc.write("Lease/LeaseRevoke");

  private static final Rpc TIME_TO_LIVE = Rpc.read("Lease/LeaseTimeToLive");
  private static final Rpc LIST = Rpc.read("Lease/LeaseLeases");

  @Override
  public CompletionStage<Granted> grant(Caller caller, long id, long ttlSeconds) {
    return connection.call(
        GRANT,
        new FieldWriter().number(1, ttlSeconds).number(2, id),
        lease -> new Granted(lease.header(), lease.number(2), lease.number(3)));
  }

  @Override
  public CompletionStage<HeaderResult> revoke(Caller caller, long id) {
    return connection.call(REVOKE, new FieldWriter().number(1, id), FieldReader::headerOnly);
  }

  @Override
  public CompletionStage<KeptAlive> keepAlive(Caller caller, long id) {
    return renewer.renew(id);
  }

  @Override
  public Renewals open(Caller caller, Consumer<Reason> end) {
    return new Renewals() {
      @Override
      public CompletionStage<KeptAlive> keepAlive(long id) {
        return RemoteLeases.this.keepAlive(caller, id);
      }

      @Override
      public void close() {
        // The stream belongs to the connection.
      }
    };
  }

  @Override
  public CompletionStage<TimeToLive> timeToLive(Caller caller, long id, boolean keys) {
    return connection.call(
        TIME_TO_LIVE,
        new FieldWriter().number(1, id).flag(2, keys),
        lease ->
            new TimeToLive(
                lease.header(),
                lease.number(2),
                lease.number(3),
                lease.number(4),
                lease.repeated(5)));
  }

  @Override
  public CompletionStage<Leases> list(Caller caller) {
    return connection.call(
        LIST,
        new FieldWriter(),
        all -> new Leases(all.header(), all.messages(2, lease -> lease.number(1))));
  }
}
