// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensuspostgres.jdbc;

import io.cairn.consensuspostgres.journal.JournalException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.ZoneOffset;
import java.util.Objects;
import java.util.Properties;
import java.util.TimeZone;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.postgresql.Driver;

/** Opens JDBC connections. It reads passwords, certificates and addresses anew for each of them. */
final class Connector {
  private static final String CONNECTION_EXCEPTION_CLASS = "08";
  private static final String INVALID_PARAMETER_VALUE = "22023";

  private Connector() {}

  /**
   * Connects to a host. Like libpq, and unlike the driver, it tries each address of the host.
   *
   * @param beforeAttempt runs before each address is tried
   * @param sockets receives each socket before it connects
   */
  static Connection open(
      Database database, int hostIndex, Runnable beforeAttempt, Consumer<Socket> sockets)
      throws SQLException {
    DatabaseUrl.Host host = database.url().host(hostIndex);
    SQLException failure = null;
    for (InetAddress address : resolve(host)) {
      beforeAttempt.run();
      Properties properties = properties(database, host, address);
      try {
        Connection opened =
            ScopedValue.where(TrackedSockets.OWNER, sockets)
                .where(TrackedSockets.ADDRESS, new InetSocketAddress(address, host.port()))
                .where(TlsSockets.PROVIDER, database.tls())
                .call(() -> connect(database.url().jdbcUrl(host), properties));
        return Objects.requireNonNull(opened, "the JDBC driver accepts the generated URL");
      } catch (SQLException e) {
        if (!String.valueOf(e.getSQLState()).startsWith(CONNECTION_EXCEPTION_CLASS)) {
          throw e;
        }
        // An address that cannot be reached says less than one that fails in the handshake.
        failure = failure == null || failure.getCause() instanceof SocketException ? e : failure;
      }
    }
    throw Objects.requireNonNull(failure, "a resolved name has an address");
  }

  private static Properties properties(
      Database database, DatabaseUrl.Host host, InetAddress address) {
    Properties properties = new Properties();
    properties.putAll(database.url().properties());
    properties.putIfAbsent(
        "ApplicationName", properties.getProperty("fallback_application_name", "cairn"));
    properties.putIfAbsent("connectTimeout", "3");
    properties.putIfAbsent("tcpKeepAlive", "true");
    database.findPassword(host).ifPresent(password -> properties.setProperty("password", password));
    // Disable named prepared statements, which a pooler in transaction mode would lose.
    properties.setProperty("prepareThreshold", "0");
    properties.setProperty("socketFactory", TrackedSockets.class.getName());
    TlsSockets.configure(properties, database.url().files(), address);
    return properties;
  }

  private static InetAddress[] resolve(DatabaseUrl.Host host) {
    try {
      return InetAddress.getAllByName(host.address());
    } catch (UnknownHostException e) {
      throw new JournalException("cannot resolve the host name; check --postgres-url and DNS", e);
    }
  }

  private static @Nullable Connection connect(String url, Properties properties)
      throws SQLException {
    try {
      return new Driver().connect(url, properties);
    } catch (SQLException e) {
      if (INVALID_PARAMETER_VALUE.equals(e.getSQLState())
          && String.valueOf(e.getMessage()).contains("TimeZone")) {
        return connectWithOffset(url, properties);
      }
      throw e;
    }
  }

  /**
   * The driver sends the JVM's default time zone with each login, and has no setting for it. Every
   * server knows an offset from UTC, so that is the default during this login. Unlike UTC itself,
   * the offset leaves the local time of other threads unchanged.
   */
  private static synchronized @Nullable Connection connectWithOffset(
      String url, Properties properties) throws SQLException {
    TimeZone zone = TimeZone.getDefault();
    int seconds = zone.getOffset(System.currentTimeMillis()) / 1000;
    TimeZone.setDefault(TimeZone.getTimeZone(ZoneOffset.ofTotalSeconds(seconds)));
    try {
      return new Driver().connect(url, properties);
    } finally {
      TimeZone.setDefault(zone);
    }
  }
}
