// SPDX-License-Identifier: Apache-2.0
/**
 * The contract through which server components and plugins publish metrics.
 *
 * <p>A component keeps its counters in plain fields and reports the values on request. The
 * component does not know where the values go. They may be served at {@code /metrics}, or passed to
 * the OpenTelemetry SDK of a program that embeds the server. A component without metrics need not
 * implement anything. The server looks for the interface {@link MetricSource} on storage engines,
 * and on each part that a plugin creates.
 *
 * <h2>Rules</h2>
 *
 * <ul>
 *   <li>M1 A source declares each of its metrics at every collection, even one that has no values
 *       yet, always with the same type.
 *   <li>M2 Names and labels follow Prometheus: letters, digits and underscores. Those that begin
 *       with {@code etcd_} have the same meaning as in etcd; others begin with the name of the
 *       part, with underscores for its hyphens. A name has one type, and one value for each set of
 *       labels. The server drops a metric that Prometheus would not accept, and logs why.
 *   <li>M3 A counter never decreases while the process runs.
 *   <li>M4 Collections are made one at a time. The first checks the metrics when the source is
 *       registered, and all may run on different threads. A source may take a lock that is held
 *       only for a few instructions or for the processing of one batch, and must not wait for
 *       anything else.
 *   <li>M5 The server waits two seconds for the source of a plugin, and omits its metrics until the
 *       call has returned. While the member starts, it omits those whose names begin with {@code
 *       etcd_} or {@code cairn_}, because not all of its own are registered yet.
 * </ul>
 *
 * <p>Start reading at {@link MetricSource}.
 */
@NullMarked
package io.cairn.spi.metrics;

import org.jspecify.annotations.NullMarked;
