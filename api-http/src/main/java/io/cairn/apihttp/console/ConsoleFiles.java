// SPDX-License-Identifier: Apache-2.0
package io.cairn.apihttp.console;

import io.cairn.apihttp.exchange.Endpoint;
import io.cairn.apihttp.exchange.GetEndpoint;
import io.cairn.apihttp.exchange.HttpResponder;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Serves the console. Its scripts use the JSON gateway like any other client, so the console has
 * the permissions of the user who is logged in.
 */
final class ConsoleFiles {
  private static final String PAGE = "/console/";
  private static final Pattern FILE = Pattern.compile("[a-z]+\\.(?<type>css|js)");

  /**
   * Scripts and styles load only from this origin, and no other page may frame the console.
   * Connections to any origin are allowed, because the console contacts other members at their
   * advertised addresses.
   */
  private static final HttpHeaders HEADERS =
      new DefaultHttpHeaders()
          .set(
              HttpHeaderNames.CONTENT_SECURITY_POLICY,
              "default-src 'none'; script-src 'self'; style-src 'self'; img-src data:;"
                  + " connect-src *; base-uri 'none'; form-action 'none'; frame-ancestors 'none'")
          .set("X-Content-Type-Options", "nosniff")
          .set("Referrer-Policy", "no-referrer")
          .set(HttpHeaderNames.CACHE_CONTROL, "no-cache");

  private ConsoleFiles() {}

  /** The endpoint for a path; null if the path is not part of the console. */
  static @Nullable Endpoint endpoint(String path) {
    if (path.equals("/console")) {
      return new GetEndpoint(ConsoleFiles::redirect);
    }
    if (path.equals(PAGE)) {
      return new GetEndpoint(response -> send("index.html", "text/html", response));
    }
    Matcher file = FILE.matcher(path.startsWith(PAGE) ? path.substring(PAGE.length()) : "");
    if (!file.matches() || ConsoleFiles.class.getResource(file.group()) == null) {
      return null;
    }
    String type = file.group("type").equals("js") ? "text/javascript" : "text/css";
    return new GetEndpoint(response -> send(file.group(), type, response));
  }

  private static void redirect(HttpResponder response) {
    response.send(
        HttpResponseStatus.MOVED_PERMANENTLY,
        "",
        new byte[0],
        new DefaultHttpHeaders().set(HttpHeaderNames.LOCATION, PAGE));
  }

  private static void send(String file, String type, HttpResponder response) {
    try (InputStream content = ConsoleFiles.class.getResourceAsStream(file)) {
      if (content == null) {
        throw new IOException("the distribution lacks the console file " + file);
      }
      response.send(
          HttpResponseStatus.OK, type + "; charset=utf-8", content.readAllBytes(), HEADERS);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
