// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.lease;

import io.cairn.kernel.lease.LeaseRegistry.Lease;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.metrics.Histogram;
import io.cairn.spi.metrics.MetricSink;
import java.util.concurrent.atomic.LongAdder;

/** Counts leases as they are granted and revoked. */
@ThreadSafe
final class LeaseMetrics implements LeaseRegistry.Listener {
  private final LongAdder granted = new LongAdder();
  private final LongAdder revoked = new LongAdder();
  private final Histogram ttlSeconds = Histogram.doubling(1, 1, 24);

  @Override
  public void granted(Lease lease) {
    granted.increment();
    ttlSeconds.record(lease.ttlSeconds());
  }

  @Override
  public void revoked(long id) {
    revoked.increment();
  }

  @Override
  public void checkpointed(Lease lease) {}

  void collect(MetricSink sink, long renewals, long expired) {
    sink.counter("etcd_debugging_lease_granted_total", "Leases granted.").add(granted.sum());
    sink.counter(
            "etcd_debugging_lease_revoked_total", "Leases revoked, including those that expired.")
        .add(revoked.sum());
    sink.counter(
            "etcd_debugging_lease_renewed_total",
            "Keep-alives that this member has served as leader.")
        .add(renewals);
    sink.counter(
            "etcd_debugging_server_lease_expired_total",
            "Leases that this member has expired as leader.")
        .add(expired);
    sink.histogram("etcd_debugging_lease_ttl_total", "The TTLs of granted leases, in seconds.")
        .add(ttlSeconds);
  }
}
