// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc.call;

import io.cairn.spi.memory.MemoryAccount;
import io.cairn.spi.store.Caller;
import io.cairn.spi.tls.TlsIdentity;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Derives the {@code Caller} from a call's headers.
 *
 * <p>If a header is repeated, the first one counts, as in etcd.
 */
public final class RequestMetadata {

  /**
   * The attribute key for the identity in a connection's client certificate. The attribute is set
   * if the listener requires client certificates.
   */
  public static final Attributes.Key<TlsIdentity> IDENTITY = Attributes.Key.create("identity");

  /** The attribute key for a connection's memory account. */
  public static final Attributes.Key<MemoryAccount> MEMORY = Attributes.Key.create("memory");

  /** The formatted address of a connection, which saves formatting it for each call. */
  public static final Attributes.Key<String> ADDRESS = Attributes.Key.create("address");

  /** Tells whether the client of an HTTP request has {@linkplain Caller.Call#isAbandoned left}. */
  public static final Attributes.Key<BooleanSupplier> ABANDONED =
      Attributes.Key.create("abandoned");

  private static final String BEARER = "Bearer ";

  private static final Metadata.Key<String> TOKEN = key("token");
  private static final Metadata.Key<String> AUTHORIZATION = key("authorization");
  private static final Metadata.Key<String> HAS_LEADER = key("hasleader");
  private static final Metadata.Key<String> GATEWAY_ACCEPT = key("grpcgateway-accept");
  private static final Metadata.Key<String> CLIENT_API_VERSION = key("client-api-version");

  /** The headers of a call, excluding the protocol headers. */
  @FunctionalInterface
  public interface Headers {
    /**
     * Returns the first value of a header, or null if the header is absent. Bytes that cannot be
     * decoded become U+FFFD.
     */
    @Nullable String first(Metadata.Key<String> key);
  }

  private RequestMetadata() {}

  public static Metadata.Key<String> key(String name) {
    return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
  }

  /**
   * Returns the headers of {@code call}. A {@link GrpcStream} does not fill {@code metadata}, so
   * its headers are read directly from the stream.
   */
  public static Headers of(ServerCall<?, ?> call, Metadata metadata) {
    return call instanceof GrpcStream stream ? stream.headers() : of(metadata);
  }

  public static Headers of(Metadata metadata) {
    return key -> {
      Iterable<String> all = metadata.getAll(key);
      return all == null ? null : all.iterator().next();
    };
  }

  /**
   * Builds the {@code Caller} for {@code call} from the request headers.
   *
   * @param identity the identity in the client's certificate, if the listener requires client
   *     certificates
   */
  public static Caller caller(Headers headers, @Nullable TlsIdentity identity, Caller.Call call) {
    String token = headers.first(TOKEN);
    if (token == null) {
      token = headers.first(AUTHORIZATION);
    }
    if (token != null && token.startsWith(BEARER)) {
      token = token.substring(BEARER.length());
    }
    return new Caller(
        token,
        identity == null ? null : identity.commonName(),
        "true".equals(headers.first(HAS_LEADER)),
        headers.first(GATEWAY_ACCEPT) != null,
        call);
  }

  /** The host and port of a connection's client; empty if the client has no such address. */
  public static String remoteAddress(Attributes connection) {
    String known = connection.get(ADDRESS);
    return known != null ? known : format(connection.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
  }

  public static String format(@Nullable SocketAddress remote) {
    if (!(remote instanceof InetSocketAddress address)) {
      return "";
    }
    String host = address.getAddress().getHostAddress();
    return (host.contains(":") ? "[" + host + "]" : host) + ":" + address.getPort();
  }

  /** The API version that the client declares, or null. */
  public static @Nullable String apiVersion(Headers headers) {
    return headers.first(CLIENT_API_VERSION);
  }

  /**
   * Whether {@code version} is null or valid UTF-8. The version becomes a metric label, and labels
   * must be valid UTF-8.
   */
  public static boolean isValidApiVersion(@Nullable String version) {
    return version == null || version.indexOf('\ufffd') < 0;
  }
}
