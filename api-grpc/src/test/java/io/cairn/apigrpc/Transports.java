// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc;

import io.cairn.environment.GivenSettings;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.memory.ClientMemory;
import io.cairn.spi.plugin.PluginContext;
import java.util.stream.Stream;

/** Creates transports outside a member. */
public final class Transports {
  private Transports() {}

  /** Creates a transport with the default settings, and with {@code parts} of other plugins. */
  static GrpcTransport of(Http2Server server, EventLog log, Object... parts) {
    PluginContext context = context(log, parts);
    return new GrpcTransport(server, GrpcSettings.of(context), context);
  }

  static GrpcTransport of(Http2Server server, EventLog log, GrpcSettings settings) {
    return new GrpcTransport(server, settings, context(log));
  }

  /** Creates a transport with the given settings. */
  public static GrpcTransport of(EventLog log, GrpcSettings settings) {
    return of(Http2Server.BUILT_IN, log, settings);
  }

  private static PluginContext context(EventLog log, Object... parts) {
    var memory = new ClientMemory(Runtime.getRuntime().maxMemory() / 3, System::nanoTime, log);
    return PluginContext.of(
        GivenSettings.NONE, Stream.concat(Stream.of(parts), Stream.of(log, memory)).toArray());
  }
}
