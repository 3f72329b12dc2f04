// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.config;

import io.cairn.distribution.config.ConfigException;
import io.cairn.server.option.Flag;
import io.cairn.server.option.OptionSection;
import io.cairn.server.option.Setting;
import io.cairn.spi.plugin.Settings;
import io.cairn.spi.tls.ListenAddress;
import io.cairn.spi.transport.TransportOptions;
import java.util.List;

/** The options for the addresses, connections and requests of clients. */
public final class ClientOptions {
  static final OptionSection SECTION = new OptionSection("Clients");

  static final Flag<String> LISTEN =
      SECTION.urls("listen-client-urls", "http://localhost:2379", "URLs to listen on for clients.");
  private static final Flag<String> ADVERTISE =
      SECTION.urls(
          "advertise-client-urls",
          "http://localhost:2379",
          "URLs by which clients reach this member.");
  public static final Flag<Integer> MAX_TXN_OPS =
      SECTION.compared(SECTION.count("max-txn-ops", 128, "Maximum operations in a transaction."));
  private static final Flag<Integer> MAX_REQUEST_BYTES =
      SECTION.compared(
          SECTION.count("max-request-bytes", 1_572_864, "Maximum size of a client request."));
  private static final Flag<Long> MAX_STREAMS =
      SECTION.unsigned(
          "max-concurrent-streams", 4_294_967_295L, "Maximum concurrent calls per connection.");
  private static final Flag<Long> PING_MIN =
      SECTION.nanos("grpc-keepalive-min-time", "5s", "Minimum time between a client's pings.");
  private static final Flag<Long> PING_INTERVAL =
      SECTION.nanos("grpc-keepalive-interval", "2h", "Time between the server's pings.");
  private static final Flag<Long> PING_TIMEOUT =
      SECTION.nanos("grpc-keepalive-timeout", "20s", "Timeout of the server's pings.");
  private static final Flag<Long> PROGRESS =
      SECTION.nanos(
          "watch-progress-notify-interval",
          "0s",
          "Time between progress notifications; 0 means 10m.");
  private static final Flag<String> METRICS =
      SECTION.text("metrics", "basic", "'basic', or 'extensive' to measure the duration of calls.");

  public static final Setting<List<ListenAddress>> ADDRESSES =
      SECTION.derive(ClientOptions::addresses);
  public static final Setting<List<String>> ADVERTISED_URLS =
      SECTION.derive(ClientOptions::advertisedClientUrls);
  public static final Setting<TransportOptions> TRANSPORT =
      SECTION.derive(ClientOptions::transport);
  public static final Setting<Integer> PROGRESS_MILLIS =
      SECTION.derive(ClientOptions::progressMillis);

  /**
   * The highest request size limit that can be configured. One message may carry several requests,
   * and must fit into a Java array, which holds at most 2 GiB.
   */
  private static final int REQUEST_BYTES_MAX = 1 << 30;

  private static final long NANOS_PER_MILLI = 1_000_000;

  private ClientOptions() {}

  private static List<ListenAddress> addresses(Settings values) {
    var _ = UrlList.parse(LISTEN, values); // A syntax error takes precedence, as in etcd.
    if (LISTEN.isGiven(values) && !ADVERTISE.isGiven(values) && !values.isFromFile()) {
      throw ConfigException.invalid(
          ADVERTISE + " is required when " + LISTEN + " is set explicitly");
    }
    return values.addresses(LISTEN.name());
  }

  private static List<String> advertisedClientUrls(Settings values) {
    List<String> urls = UrlList.parse(ADVERTISE, values);
    for (String url : urls) {
      if (!UrlList.hasHost(url)) {
        throw ConfigException.invalid(
            ("--advertise-client-urls \"%s\" must be in the format \"host:port\","
                 + " \"unix:/path/to/socket\" or \"unixs:/path/to/socket\" (unexpected empty host"
                 + " (%s))")
                .formatted(String.join(",", urls), url));
      }
    }
    return urls;
  }

  private static TransportOptions transport(Settings values) {
    long pingMillis = PING_INTERVAL.of(values) / NANOS_PER_MILLI;
    long ackTimeoutMillis = PING_TIMEOUT.of(values) / NANOS_PER_MILLI;
    return new TransportOptions(
            Math.min(REQUEST_BYTES_MAX, MAX_REQUEST_BYTES.of(values)),
            MAX_STREAMS.of(values),
            Math.max(0, PING_MIN.of(values) / NANOS_PER_MILLI),
            ackTimeoutMillis > 0
                ? Math.max(0, pingMillis)
                : 0, // Pings are disabled if either value is 0.
            ackTimeoutMillis)
        .withDurations(measuresExtensively(values));
  }

  private static boolean measuresExtensively(Settings values) {
    String extent = METRICS.of(values);
    if (!List.of("basic", "extensive", "").contains(extent)) {
      values.warn("unknown --metrics value; using 'basic'", METRICS.name(), extent);
    }
    return extent.equals("extensive");
  }

  private static int progressMillis(Settings values) {
    long nanos = PROGRESS.of(values);
    return nanos <= 0 ? 600_000 : Math.clamp(nanos / NANOS_PER_MILLI, 1, Integer.MAX_VALUE);
  }
}
