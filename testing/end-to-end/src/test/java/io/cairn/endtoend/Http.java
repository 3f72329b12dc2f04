// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;

/** Sends one request over HTTP/1.1, on a connection of its own. */
public final class Http {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private Http() {}

  public static HttpResponse<String> get(String url) throws IOException, InterruptedException {
    return send(url, HttpRequest.newBuilder());
  }

  public static HttpResponse<String> post(String url, String body)
      throws IOException, InterruptedException {
    return send(url, HttpRequest.newBuilder().POST(HttpRequest.BodyPublishers.ofString(body)));
  }

  /** Returns the body of a response whose status must be 200. */
  public static String ok(HttpResponse<String> response) {
    if (response.statusCode() != 200) {
      throw new AssertionError(response + ": " + response.body());
    }
    return response.body();
  }

  private static HttpResponse<String> send(String url, HttpRequest.Builder request)
      throws IOException, InterruptedException {
    try (HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      return client.send(
          request.uri(URI.create(url)).timeout(TIMEOUT).build(),
          HttpResponse.BodyHandlers.ofString());
    }
  }
}
