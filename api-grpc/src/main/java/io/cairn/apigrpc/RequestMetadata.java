// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc;

import io.cairn.spi.memory.MemoryAccount;
import io.cairn.spi.store.Caller;
import io.cairn.spi.tls.TlsIdentity;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.InternalMetadata;
import io.grpc.InternalMetadata.TrustedAsciiMarshaller;
import io.grpc.Metadata;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Reads the caller from a call's headers.
 *
 * <p>If a header is repeated, the first one counts, as in etcd. Values are read as bytes, because
 * the usual conversion would hide characters outside ASCII.
 */
final class RequestMetadata {

  /** The identity in the certificate of a call's connection, if the listener requires one. */
  static final Attributes.Key<TlsIdentity> IDENTITY = Attributes.Key.create("identity");

  /** The memory account of a call's connection. */
  static final Attributes.Key<MemoryAccount> MEMORY = Attributes.Key.create("memory");

  private static final String BEARER = "Bearer ";

  private static final TrustedAsciiMarshaller<byte[]> AS_IT_IS =
      new TrustedAsciiMarshaller<>() {
        @Override
        public byte[] toAsciiString(byte[] value) {
          return value;
        }

        @Override
        public byte[] parseAsciiString(byte[] serialized) {
          return serialized;
        }
      };

  private static final Metadata.Key<byte[]> TOKEN = key("token");
  private static final Metadata.Key<byte[]> AUTHORIZATION = key("authorization");
  private static final Metadata.Key<byte[]> HAS_LEADER = key("hasleader");
  private static final Metadata.Key<byte[]> GATEWAY_ACCEPT = key("grpcgateway-accept");
  private static final Metadata.Key<byte[]> CLIENT_API_VERSION = key("client-api-version");

  private RequestMetadata() {}

  private static Metadata.Key<byte[]> key(String name) {
    return InternalMetadata.keyOf(name, AS_IT_IS);
  }

  /**
   * The caller of {@code call}.
   *
   * @param identity the identity in the client's certificate, if the listener requires one
   */
  static Caller caller(Metadata headers, @Nullable TlsIdentity identity, Caller.Call call) {
    String token = first(headers, TOKEN);
    if (token == null) {
      token = first(headers, AUTHORIZATION);
    }
    if (token != null && token.startsWith(BEARER)) {
      token = token.substring(BEARER.length());
    }
    return new Caller(
        token,
        identity == null ? null : identity.commonName(),
        "true".equals(first(headers, HAS_LEADER)),
        headers.containsKey(GATEWAY_ACCEPT),
        call);
  }

  /** The host and port of a connection's client; empty if it has none. */
  static String remoteAddress(Attributes connection) {
    if (!(connection.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR) instanceof InetSocketAddress address)) {
      return "";
    }
    String host = address.getAddress().getHostAddress();
    return (host.contains(":") ? "[" + host + "]" : host) + ":" + address.getPort();
  }

  /** The API version that the client declares, or null. */
  static byte @Nullable [] apiVersion(Metadata headers) {
    return headers.get(CLIENT_API_VERSION);
  }

  /** Whether {@code version} is absent or valid UTF-8, as a metric label must be. */
  static boolean isValidApiVersion(byte @Nullable [] version) {
    if (version == null) {
      return true;
    }
    for (byte b : version) {
      if (b < 0) {
        return isUtf8(version);
      }
    }
    return true;
  }

  private static boolean isUtf8(byte[] text) {
    try {
      var _ = StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(text));
      return true;
    } catch (CharacterCodingException e) {
      return false;
    }
  }

  /** The value of the header {@code name}; null if there is none. */
  static @Nullable String text(Metadata headers, String name) {
    return first(headers, key(name));
  }

  private static @Nullable String first(Metadata headers, Metadata.Key<byte[]> key) {
    if (!headers.containsKey(key)) {
      return null;
    }
    Iterable<byte[]> all = headers.getAll(key);
    return all == null ? null : new String(all.iterator().next(), StandardCharsets.UTF_8);
  }
}
