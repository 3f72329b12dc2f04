// SPDX-License-Identifier: Apache-2.0
package io.cairn.client.remote;

import io.cairn.spi.store.Caller;
import io.cairn.spi.store.HeaderResult;
import io.cairn.spi.store.LeaseService;
import io.cairn.spi.store.Reason;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * The messages of the service Lease. Each renewal is a call of its own, with a deadline and the
 * current token, so there is no stream that could stop unnoticed.
 */
record RemoteLeases(Connection connection) implements LeaseService {
  private static final Rpc GRANT = Rpc.write("Lease/LeaseGrant");
  private static final Rpc REVOKE = Rpc.write("Lease/LeaseRevoke");
  private static final Rpc KEEP_ALIVE = Rpc.read("Lease/LeaseKeepAlive");
  private static final Rpc TIME_TO_LIVE = Rpc.read("Lease/LeaseTimeToLive");
  private static final Rpc LIST = Rpc.read("Lease/LeaseLeases");

  @Override
  public CompletionStage<Granted> grant(Caller caller, long id, long ttlSeconds) {
    return connection.call(
        GRANT,
        new Request().number(1, ttlSeconds).number(2, id),
        lease -> new Granted(lease.header(), lease.number(2), lease.number(3)));
  }

  @Override
  public CompletionStage<HeaderResult> revoke(Caller caller, long id) {
    return connection.call(REVOKE, new Request().number(1, id), Response::headerOnly);
  }

  @Override
  public CompletionStage<KeptAlive> keepAlive(Caller caller, long id) {
    return connection.call(
        KEEP_ALIVE,
        new Request().number(1, id),
        lease -> new KeptAlive(lease.header(), lease.number(2), lease.number(3)));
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
        // Nothing stays open between renewals.
      }
    };
  }

  @Override
  public CompletionStage<TimeToLive> timeToLive(Caller caller, long id, boolean keys) {
    return connection.call(
        TIME_TO_LIVE,
        new Request().number(1, id).flag(2, keys),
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
        new Request(),
        all -> new Leases(all.header(), all.messages(2, lease -> lease.number(1))));
  }
}
