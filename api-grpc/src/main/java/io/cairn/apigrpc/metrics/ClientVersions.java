// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc.metrics;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.metrics.MetricSink;
import java.util.Arrays;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** Counts calls by the API version that clients send. */
@ThreadSafe
public final class ClientVersions {
  /**
   * The maximum number of distinct versions to track. The limit is needed because clients may send
   * any string. Further versions count as {@link #OTHER}.
   */
  private static final int VERSIONS_MAX = 32;

  private static final String UNKNOWN = "unknown";
  private static final String OTHER = "other";

  private static final class Version {
    private final String name;
    private final LongAdder unary = new LongAdder();
    private final LongAdder streams = new LongAdder();

    Version(String name) {
      this.name = name;
    }
  }

  private final Version other = new Version(OTHER);

  // The array is replaced under the lock and never modified, so calls read it without the lock.
  private volatile Version[] versions = {new Version(UNKNOWN)};

  /**
   * Counts a call under the client's API version. {@code version} is null if the client did not
   * send one.
   */
  public void count(@Nullable String version, boolean isUnary) {
    Version known = find(version == null ? UNKNOWN : version);
    (isUnary ? known.unary : known.streams).increment();
  }

  private Version find(String name) {
    for (Version version : versions) {
      if (version.name.equals(name)) {
        return version;
      }
    }
    return add(name);
  }

  private synchronized Version add(String name) {
    Version[] known = versions;
    for (Version version : known) {
      if (version.name.equals(name)) {
        return version;
      }
    }
    if (known.length == VERSIONS_MAX) {
      return other;
    }
    Version added = new Version(name);
    Version[] more = Arrays.copyOf(known, known.length + 1);
    more[known.length] = added;
    versions = more;
    return added;
  }

  void collect(MetricSink sink) {
    MetricSink.Values requests =
        sink.counter(
            "etcd_server_client_requests_total",
            "Requests, by the API version that the client reports.");
    for (Version version : versions) {
      addTo(requests, version);
    }
    addTo(requests, other);
  }

  private static void addTo(MetricSink.Values requests, Version version) {
    long unary = version.unary.sum();
    long streams = version.streams.sum();
    if (unary > 0) {
      requests.add(unary, "client_api_version", version.name, "type", "unary");
    }
    if (streams > 0) {
      requests.add(streams, "client_api_version", version.name, "type", "stream");
    }
  }
}
