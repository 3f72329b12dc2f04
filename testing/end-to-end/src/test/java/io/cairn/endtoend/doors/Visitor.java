// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.doors;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.Descriptors;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.util.JsonFormat;
import io.cairn.conformancetests.protocol.RawMessages;
import io.cairn.tls.ClientContexts;
import io.cairn.tls.TlsOptions.Credentials;
import io.grpc.CallOptions;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.IdentityCipherSuiteFilter;
import io.netty.handler.ssl.JdkSslContext;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;

/** Calls one port with a certificate and headers, and describes each outcome as a string. */
final class Visitor implements AutoCloseable {
  /** Begins the outcome of a call for which no connection was established. */
  static final String NO_CONNECTION = "no connection";

  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private final String address;
  private final ManagedChannel grpc;
  private final HttpClient http;

  /** Presents {@code certificate}, whose key is in the file with the extension {@code .key}. */
  Visitor(String address, Optional<Path> certificate) throws IOException {
    SSLContext tls =
        ClientContexts.read(
            certificate.map(file ->
                new Credentials.Files(file, Path.of(file.toString().replaceFirst("crt$", "key")))),
            Optional.empty(),
            true);
    var alpn =
        new ApplicationProtocolConfig(
            ApplicationProtocolConfig.Protocol.ALPN,
            ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
            ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
            "h2");
    this.address = address;
    this.grpc =
        NettyChannelBuilder.forTarget("dns:///" + address)
            .sslContext(
                new JdkSslContext(
                    tls,
                    true,
                    null,
                    IdentityCipherSuiteFilter.INSTANCE,
                    alpn,
                    ClientAuth.NONE,
                    null,
                    false))
            .build();
    this.http =
        HttpClient.newBuilder().sslContext(tls).version(HttpClient.Version.HTTP_1_1).build();
  }

  /** Calls a method of etcd's API, and returns the error, or "OK" and the first response. */
  String call(String method, String json, Map<String, String> headers) throws IOException {
    Descriptors.MethodDescriptor described = Doors.describe(method);
    var request = DynamicMessage.newBuilder(described.getInputType());
    JsonFormat.parser().merge(json.replace('\'', '"'), request);
    String path = described.getService().getFullName() + "/" + method;
    try {
      byte[] response = first(path, request.build().toByteArray(), headers);
      return "OK "
          + JsonFormat.printer()
              .omittingInsignificantWhitespace()
              .print(DynamicMessage.parseFrom(described.getOutputType(), response));
    } catch (StatusRuntimeException e) {
      return describe(e);
    }
  }

  /** Calls any gRPC method, and returns the error, or "OK" and the first response. */
  String callRaw(String path, String message, Map<String, String> headers) {
    try {
      return "OK " + new String(first(path, message.getBytes(UTF_8), headers), UTF_8);
    } catch (StatusRuntimeException e) {
      return describe(e);
    }
  }

  /** A status that the server has sent comes with headers. */
  private static String describe(StatusRuntimeException failure) {
    Metadata trailers = failure.getTrailers();
    boolean isLocal = trailers == null || trailers.keys().isEmpty();
    return (isLocal ? NO_CONNECTION + ": " : "") + failure.getMessage();
  }

  private byte[] first(String path, byte[] request, Map<String, String> headers) {
    Metadata metadata = new Metadata();
    headers.forEach((name, value) -> {
      if (name.endsWith(Metadata.BINARY_HEADER_SUFFIX)) {
        metadata.put(
            Metadata.Key.of(name, Metadata.BINARY_BYTE_MARSHALLER),
            Base64.getDecoder().decode(value));
      } else {
        metadata.put(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), value);
      }
    });
    grpc.resetConnectBackoff();
    Iterator<byte[]> responses =
        ClientCalls.blockingServerStreamingCall(
            ClientInterceptors.intercept(grpc, MetadataUtils.newAttachHeadersInterceptor(metadata)),
            RawMessages.method(path, MethodType.SERVER_STREAMING),
            CallOptions.DEFAULT.withDeadlineAfter(TIMEOUT.toSeconds(), TimeUnit.SECONDS),
            request);
    return responses.hasNext() ? responses.next() : new byte[0];
  }

  /** Sends an HTTP request, and returns the status and the first line of data. */
  String send(String method, String path, String body, Map<String, String> headers)
      throws InterruptedException {
    var request =
        HttpRequest.newBuilder(URI.create("https://" + address + path))
            .timeout(TIMEOUT)
            .method(method, HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')));
    headers.forEach(request::header);
    try {
      var response = http.send(request.build(), HttpResponse.BodyHandlers.ofInputStream());
      try (var lines = new BufferedReader(new InputStreamReader(response.body(), UTF_8))) {
        String first =
            lines.lines().filter(line -> !line.startsWith("event:")).findFirst().orElse("");
        return response.statusCode() + " " + first;
      }
    } catch (IOException e) {
      return NO_CONNECTION + ": " + e;
    }
  }

  @Override
  public void close() {
    grpc.shutdownNow();
    http.shutdownNow();
  }
}
