// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.inspection;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.HeaderResult;
import io.cairn.spi.store.LeaseService;
import io.cairn.spi.store.LeaseService.Granted;
import io.cairn.spi.store.LeaseService.KeptAlive;
import io.cairn.spi.store.LeaseService.Leases;
import io.cairn.spi.store.LeaseService.TimeToLive;
import io.cairn.spi.store.Reason;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** Measures the requests on leases. */
@ThreadSafe
record MeteredLeases(LeaseService leases, Meter meter) implements LeaseService {
  @Override
  public CompletionStage<Granted> grant(Caller caller, long id, long ttlSeconds) {
    return meter.measure(
        caller, Summary.of(Kind.LEASE_GRANT), meter.now(), leases.grant(caller, id, ttlSeconds));
  }

  @Override
  public CompletionStage<HeaderResult> revoke(Caller caller, long id) {
    return meter.measure(
        caller, Summary.of(Kind.LEASE_REVOKE), meter.now(), leases.revoke(caller, id));
  }

  @Override
  public CompletionStage<KeptAlive> keepAlive(Caller caller, long id) {
    return meter.measure(
        caller, Summary.of(Kind.LEASE_RENEWAL), meter.now(), leases.keepAlive(caller, id));
  }

  @Override
  public CompletionStage<TimeToLive> timeToLive(Caller caller, long id, boolean keys) {
    return meter.measure(
        caller, Summary.of(Kind.LEASE_QUERY), meter.now(), leases.timeToLive(caller, id, keys));
  }

  @Override
  public CompletionStage<Leases> list(Caller caller) {
    return meter.measure(caller, Summary.of(Kind.LEASE_LIST), meter.now(), leases.list(caller));
  }

  @Override
  public Renewals open(Caller caller, Consumer<Reason> end) {
    Renewals renewals = leases.open(caller, end);
    return new Renewals() {
      @Override
      public CompletionStage<KeptAlive> keepAlive(long id) {
        return meter.measure(
            caller, Summary.of(Kind.LEASE_RENEWAL), meter.now(), renewals.keepAlive(id));
      }

      @Override
      public void close() {
        renewals.close();
      }
    };
  }
}
