// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.follow;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cairn.cli.command.ConnectionOptions;
import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.remote.Endpoint;
import io.cairn.client.remote.PemFiles;
import io.cairn.operations.ToolException;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.HttpsURLConnection;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ParseResult;

/** Reaches a cluster as its options on the command line say. */
final class NetworkAccess implements Access {
  private static final int TIMEOUT_MILLIS = 2000;
  private static final int BODY_BYTES_MAX = 4 << 20;

  private final ConnectionOptions options;
  private final PemFiles certificates;

  NetworkAccess(ParseResult arguments, String option) throws ToolException {
    options = new ConnectionOptions(arguments, option);
    certificates =
        new PemFiles(
            file(arguments, option + "-cacert"),
            file(arguments, option + "-cert"),
            file(arguments, option + "-key"));
  }

  @Override
  public List<String> urls() {
    return options.urls();
  }

  @Override
  public Client connect(List<String> urls, Duration connectTimeout, Duration requestTimeout)
      throws ToolException, InterruptedException {
    // A member may advertise a URL without TLS, to which the password must not go.
    if (urls().stream().allMatch(url -> url.startsWith("https:"))
        && urls.stream().anyMatch(url -> url.startsWith("http:"))) {
      throw new ToolException(String.join(",", urls) + " does not use TLS");
    }
    try {
      CairnClient client = options.connect(urls, connectTimeout, requestTimeout);
      return new Client(client.store(), client::close);
    } catch (CairnException e) {
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      if (e.isRetryable()) {
        throw new StoreException(new Reason.NoLeader(), String.valueOf(e.getMessage()));
      }
      throw new ToolException(e.getMessage(), e);
    }
  }

  @Override
  public boolean refusesConnections(String url) {
    try {
      Endpoint endpoint = endpoint(url);
      return Stream.of(InetAddress.getAllByName(endpoint.host()))
          .allMatch(address -> refuses(new InetSocketAddress(address, endpoint.port())));
    } catch (UnknownHostException | IllegalArgumentException _) {
      return false; // The attempt to connect reports the cause.
    }
  }

  @Override
  public String get(String url, String path) throws IOException {
    var request =
        (HttpURLConnection) URI.create(endpoint(url) + path).toURL().openConnection(Proxy.NO_PROXY);
    try {
      if (request instanceof HttpsURLConnection secure) {
        // The client has read the same files, and has reported their warnings.
        var tls = certificates.read(endpoint(url).host(), _ -> {});
        secure.setSSLSocketFactory(tls.getSocketFactory());
      }
      request.setInstanceFollowRedirects(false);
      request.setConnectTimeout(TIMEOUT_MILLIS);
      request.setReadTimeout(2 * TIMEOUT_MILLIS);
      return request.getResponseCode() == HttpURLConnection.HTTP_NOT_FOUND
          ? ""
          : new String(request.getInputStream().readNBytes(BODY_BYTES_MAX), UTF_8);
    } finally {
      request.disconnect();
    }
  }

  @Override
  public String etcdctl(String command) {
    return options.etcdctl(command);
  }

  Endpoint endpoint(String url) {
    return Endpoint.parse(url, certificates.cas() != null || certificates.certificate() != null);
  }

  private static boolean refuses(InetSocketAddress address) {
    try (Socket socket = new Socket(Proxy.NO_PROXY)) {
      socket.connect(address, TIMEOUT_MILLIS);
      return false;
    } catch (IOException e) {
      // A timeout and an unreachable host have other types.
      return e instanceof ConnectException;
    }
  }

  private static @Nullable Path file(ParseResult arguments, String option) {
    String name = arguments.matchedOptionValue(option, "");
    return name.isEmpty() ? null : Path.of(name);
  }
}
