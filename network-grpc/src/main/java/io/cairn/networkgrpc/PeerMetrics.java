// SPDX-License-Identifier: Apache-2.0
package io.cairn.networkgrpc;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.metrics.Histogram;
import io.cairn.spi.metrics.MetricSink;
import java.util.concurrent.atomic.LongAdder;

/** Counts the traffic with one other member. */
@ThreadSafe
final class PeerMetrics {
  final LongAdder sentBytes = new LongAdder();
  final LongAdder receivedBytes = new LongAdder();
  final LongAdder receivedFailures = new LongAdder();
  final LongAdder disconnections = new LongAdder();
  final Histogram roundTrips = Histogram.ofSeconds(0.0001, 16);

  /**
   * Reports the metrics that member {@code self} has collected for {@code peers}, using etcd's
   * metric names.
   */
  static void collect(MetricSink sink, long self, Peer[] peers) {
    MetricSink.Values sent =
        sink.counter("etcd_network_peer_sent_bytes_total", "Bytes sent to each peer.");
    MetricSink.Values received =
        sink.counter("etcd_network_peer_received_bytes_total", "Bytes received from each peer.");
    MetricSink.Values sentFailures =
        sink.counter(
            "etcd_network_peer_sent_failures_total",
            "Messages to each peer that could not be sent.");
    MetricSink.Values receivedFailures =
        sink.counter(
            "etcd_network_peer_received_failures_total",
            "Messages from each peer that could not be received.");
    MetricSink.Distributions roundTrips =
        sink.histogram(
            "etcd_network_peer_round_trip_time_seconds",
            "Time between a ping to a peer and its response.");
    MetricSink.Values active =
        sink.gauge("etcd_network_active_peers", "1 for each peer that is connected, otherwise 0.");
    MetricSink.Values known =
        sink.gauge("etcd_network_known_peers", "1 for each peer that this member knows.");
    MetricSink.Values disconnected =
        sink.counter(
            "etcd_network_disconnected_peers_total",
            "Times that the connection to each peer was lost.");
    MetricSink.Values absence =
        sink.gauge("cairn_peer_disconnected_seconds", "Time without a connection to each peer.");
    String local = Long.toHexString(self);
    known.add(1, "Local", local, "Remote", local);
    for (Peer peer : peers) {
      String remote = Long.toHexString(peer.id());
      PeerMetrics metrics = peer.metrics();
      sent.add(metrics.sentBytes.sum(), "To", remote);
      received.add(metrics.receivedBytes.sum(), "From", remote);
      sentFailures.add(peer.dropped(), "To", remote);
      receivedFailures.add(metrics.receivedFailures.sum(), "From", remote);
      roundTrips.add(metrics.roundTrips, "To", remote);
      active.add(peer.connectedNanos() < 0 ? 0 : 1, "Local", local, "Remote", remote);
      known.add(1, "Local", local, "Remote", remote);
      absence.add(peer.disconnectedNanos() / 1e9, "Remote", remote);
      disconnected.add(metrics.disconnections.sum(), "Local", local, "Remote", remote);
    }
  }
}
