// SPDX-License-Identifier: Apache-2.0
package io.cairn.authrbac.login;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLContext;

/**
 * Fetches documents from an OpenID Connect issuer, with limits on the document size and the total
 * time.
 */
final class IssuerDocuments {
  static final int BYTES_MAX = 1 << 20;

  private IssuerDocuments() {}

  /**
   * Downloads the document at {@code url}.
   *
   * @param timeout the time limit for everything from the name lookup to the last byte, redirects
   *     included
   */
  static String fetch(String url, SSLContext tls, Duration timeout) throws IOException {
    HttpClient client =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .followRedirects(HttpClient.Redirect.NORMAL)
            .sslContext(tls)
            .build();
    try {
      HttpResponse<String> response =
          client
              .sendAsync(
                  HttpRequest.newBuilder(URI.create(url))
                      .header("Cache-Control", "no-cache")
                      .build(),
                  BodyHandlers.limiting(BodyHandlers.ofString(), BYTES_MAX))
              .get(timeout.toMillis(), TimeUnit.MILLISECONDS);
      if (response.statusCode() != HttpURLConnection.HTTP_OK) {
        throw new IOException(url + " responded with status " + response.statusCode());
      }
      return response.body();
    } catch (ExecutionException e) {
      throw new IOException("cannot read " + url + ": " + e.getCause(), e);
    } catch (TimeoutException e) {
      throw new IOException(
          url + " did not send a complete response within " + timeout.toMillis() + " ms", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while reading " + url);
    } finally {
      client.shutdownNow();
    }
  }
}
