// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc;

import io.cairn.conformancetests.transport.TransportConformance;
import java.util.logging.Level;
import java.util.logging.Logger;

final class GrpcJavaConformanceTest extends TransportConformance {
  /**
   * Silences the log for connections that the kit breaks. The reference keeps the logger and its
   * level from being garbage collected.
   */
  private static final Logger NETTY = Logger.getLogger("io.grpc.netty.NettyServerTransport");

  static {
    NETTY.setLevel(Level.WARNING);
  }

  @Override
  protected io.cairn.conformancetests.transport.TransportFixture fixture() {
    return () -> new TransportFixture(Http2Server.GRPC_JAVA).transport();
  }
}
