// SPDX-License-Identifier: Apache-2.0
package io.cairn.archives3;

import java.io.IOException;
import java.net.Authenticator;
import java.net.HttpURLConnection;
import java.net.PasswordAuthentication;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.http.urlconnection.UrlConnectionFactory;

/** Opens the SDK's HTTP connections, with the member's CAs, proxies and timeouts. */
final class Connections implements UrlConnectionFactory {
  private static final int CONNECT_MILLIS = 5_000;
  private static final int READ_MILLIS = 15_000;

  private final SSLSocketFactory sockets;
  private final Proxies proxies;

  // Java reuses a connection only for the same authenticator, so all tunnels share one.
  private final Authenticator tunnelLogin = new TunnelLogin();

  Connections(SSLSocketFactory sockets, Proxies proxies) {
    this.sockets = sockets;
    this.proxies = proxies;
  }

  @Override
  public HttpURLConnection createConnection(URI url) {
    try {
      Proxies.Server proxy = proxies.find(url).orElse(null);
      HttpURLConnection connection =
          (HttpURLConnection)
              (proxy == null
                  ? url.toURL().openConnection()
                  : url.toURL().openConnection(new Proxy(Proxy.Type.HTTP, proxy.address())));
      connection.setConnectTimeout(CONNECT_MILLIS);
      connection.setReadTimeout(READ_MILLIS);
      if (connection instanceof HttpsURLConnection secured) {
        secured.setSSLSocketFactory(sockets);
      }
      if (proxy != null && !proxy.login().getUserName().isEmpty()) {
        logIn(connection, proxy.login());
      }
      return connection;
    } catch (IOException e) {
      throw SdkClientException.create(e.getMessage(), e);
    }
  }

  private void logIn(HttpURLConnection connection, PasswordAuthentication login) {
    if (connection instanceof HttpsURLConnection) {
      // A header would pass through the tunnel and reach the server.
      connection.setAuthenticator(tunnelLogin);
    } else {
      // Java cannot repeat a streamed request after a challenge.
      String pair = login.getUserName() + ":" + new String(login.getPassword());
      connection.setRequestProperty(
          "Proxy-Authorization",
          "Basic " + Base64.getEncoder().encodeToString(pair.getBytes(StandardCharsets.UTF_8)));
    }
  }

  private final class TunnelLogin extends Authenticator {
    @Override
    protected @Nullable PasswordAuthentication getPasswordAuthentication() {
      return getRequestorType() == RequestorType.PROXY
          ? proxies
              .find(URI.create(getRequestingURL().toString()))
              .map(Proxies.Server::login)
              .orElse(null)
          : null;
    }
  }
}
