// SPDX-License-Identifier: Apache-2.0
package io.cairn.networkgrpc;

import io.cairn.http2.HeaderField;
import io.cairn.http2.Http2Stream;
import io.cairn.http2.grpc.GrpcHeaders;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.network.PeerNetwork;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.tls.TlsIdentity;
import io.grpc.Status;
import io.netty.util.NetUtil;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Serves a request to join the cluster, and checks the caller's certificate against peer URLs. */
@OnLane("peer-network")
final class JoinCall {
  private JoinCall() {}

  /** Encodes {@code request} as a header. */
  static HeaderField header(Bytes request) {
    return new HeaderField(
        PeerMethods.JOIN_REQUEST,
        Base64.getEncoder().withoutPadding().encodeToString(request.toByteArray()));
  }

  /**
   * Passes the request in {@code headers} to {@code responder}, and sends the response.
   *
   * @param caller the identity from the caller's verified certificate; null if there is none
   * @param mayBeClient whether that certificate may be a client's
   */
  static void serve(
      Http2Stream stream,
      List<HeaderField> headers,
      @Nullable TlsIdentity caller,
      boolean mayBeClient,
      PeerNetwork.JoinResponder responder,
      NetworkLoop loop) {
    String text = HeaderField.find(headers, PeerMethods.JOIN_REQUEST);
    Bytes request;
    try {
      request = Bytes.of(Base64.getDecoder().decode(text == null ? "" : text));
    } catch (IllegalArgumentException e) {
      fail(stream, Status.INVALID_ARGUMENT.withDescription("the request is not Base64"));
      return;
    }
    var _ =
        responder
            .respond(url -> caller != null && isValidFor(caller, url), mayBeClient, request)
            .whenComplete((response, failure) ->
                loop.execute(() -> {
                  if (failure != null) {
                    fail(stream, Status.UNAVAILABLE.withDescription(failure.getMessage()));
                  } else if (!stream.isClosed()) {
                    BatchStream.respond(stream, response);
                  }
                }));
  }

  private static void fail(Http2Stream stream, Status status) {
    stream.writeTrailers(GrpcHeaders.trailersOnly(status));
  }

  /**
   * Returns whether a subject alternative name in the caller's certificate matches the host in
   * {@code peerUrl}. A wildcard stands for one label: {@code *.example.com} matches {@code
   * a.example.com}, but not {@code a.b.example.com}.
   */
  static boolean isValidFor(TlsIdentity caller, String peerUrl) {
    PeerUrl url;
    try {
      url = PeerUrl.parse(peerUrl);
    } catch (IllegalArgumentException e) {
      return false; // No certificate is valid for a URL without a host.
    }
    byte[] address = NetUtil.createByteArrayFromIpAddressString(url.host());
    if (address != null) {
      return caller.names().stream()
          .anyMatch(
              name -> Arrays.equals(address, NetUtil.createByteArrayFromIpAddressString(name)));
    }
    String host =
        url.host().endsWith(".") ? url.host().substring(0, url.host().length() - 1) : url.host();
    int dot = host.indexOf('.');
    return caller.names().stream()
        .anyMatch(name ->
            name.equalsIgnoreCase(host)
                || (dot > 0 && name.equalsIgnoreCase("*" + host.substring(dot))));
  }
}
