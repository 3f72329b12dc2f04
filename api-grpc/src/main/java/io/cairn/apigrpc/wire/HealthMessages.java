// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import com.google.protobuf.UnknownFieldSet;
import io.cairn.spi.store.Bytes;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;

/** Reads and writes the messages of gRPC's health service. */
public final class HealthMessages {

  private HealthMessages() {}

  /** Reads a {@code HealthCheckRequest} and returns the service name. */
  public static String service(Bytes message) {
    return GeneratedMessages.parse(HealthCheckRequest.parser(), message).getService();
  }

  /** Reads a {@code HealthListRequest}, which has no fields. */
  public static Empty list(Bytes message) {
    return GeneratedMessages.parse(Empty.parser(), message);
  }

  /**
   * Writes a {@code HealthListResponse}, for which grpc-java has no class. The response is a map
   * from the names of services to their {@code HealthCheckResponse}. The empty service name stands
   * for the server as a whole.
   */
  public static Reply statuses(ServingStatus whole) {
    HealthCheckResponse status = HealthCheckResponse.newBuilder().setStatus(whole).build();
    UnknownFieldSet entry =
        UnknownFieldSet.newBuilder()
            .addField(1, field(ByteString.EMPTY))
            .addField(2, field(status.toByteString()))
            .build();
    return GeneratedMessages.reply(
        UnknownFieldSet.newBuilder().addField(1, field(entry.toByteString())).build());
  }

  private static UnknownFieldSet.Field field(ByteString content) {
    return UnknownFieldSet.Field.newBuilder().addLengthDelimited(content).build();
  }

  /** Writes a {@code HealthCheckResponse}. */
  public static Reply response(ServingStatus status) {
    return GeneratedMessages.reply(HealthCheckResponse.newBuilder().setStatus(status).build());
  }
}
