// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc.conformance;

import io.cairn.apigrpc.GrpcSettings;
import io.cairn.apigrpc.Transports;
import io.cairn.conformancetests.transport.TransportFixture;
import io.cairn.spi.transport.Transport;
import io.cairn.virtualtime.VirtualLog;
import java.util.logging.Level;
import java.util.logging.Logger;

/** The transport as distributions create it, without log output. */
public final class GrpcFixture implements TransportFixture {
  /**
   * Silences the log for connections that the kit breaks. The reference keeps the logger and its
   * level from being garbage collected.
   */
  private static final Logger NETTY = Logger.getLogger("io.grpc.netty.NettyServerTransport");

  static {
    NETTY.setLevel(Level.WARNING);
  }

  /** Called by the kit. */
  public GrpcFixture() {}

  @Override
  public Transport transport() {
    return Transports.of(VirtualLog.SILENT, new GrpcSettings(2, 64 << 20, 16 << 20, 10_000));
  }
}
