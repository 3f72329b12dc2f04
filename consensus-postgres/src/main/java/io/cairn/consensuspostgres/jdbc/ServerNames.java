// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensuspostgres.jdbc;

import java.net.Inet6Address;
import javax.net.ssl.HostnameVerifier;
import javax.net.ssl.SSLSession;
import org.postgresql.ssl.PGjdbcHostnameVerifier;

/**
 * Verifies the server's name as the driver does, but accepts every spelling of an IPv6 address, as
 * libpq does. This class is public because the driver instantiates it by reflection.
 */
public final class ServerNames implements HostnameVerifier {
  @Override
  public boolean verify(String host, SSLSession session) {
    // The driver compares strings, and the JDK spells out the addresses of a certificate.
    String spelled =
        host.startsWith("[")
            ? "[" + Inet6Address.ofLiteral(host.replaceFirst("%.*]", "]")).getHostAddress() + "]"
            : host;
    return PGjdbcHostnameVerifier.INSTANCE.verify(spelled, session);
  }
}
