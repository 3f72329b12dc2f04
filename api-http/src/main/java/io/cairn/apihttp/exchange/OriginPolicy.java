// SPDX-License-Identifier: Apache-2.0
package io.cairn.apihttp.exchange;

import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import java.util.Set;

/**
 * Decides which web pages may use the store, according to {@code --cors} and {@code
 * --host-whitelist}.
 *
 * <p>CORS headers are not sufficient, because they only prevent a web page from reading the
 * response. A browser sends no preflight request before it posts a form or opens a WebSocket, so
 * the server must check the origin itself. As in etcd, there are no restrictions if neither option
 * is set.
 */
public final class OriginPolicy {
  private static final String ANY = "*";

  private final Set<String> origins;
  private final Set<String> hosts;
  private final boolean isOpen;

  public OriginPolicy(Set<String> origins, Set<String> hosts) {
    this.origins = origins;
    this.hosts = hosts;
    this.isOpen = origins.contains(ANY) && hosts.contains(ANY);
  }

  /** The host that the client asked for, without a port. */
  static String hostOf(HttpRequest request) {
    String host = request.headers().get(HttpHeaderNames.HOST, "");
    if (host.startsWith("[")) {
      int end = host.indexOf(']');
      return end < 0 ? host : host.substring(1, end);
    }
    int port = host.indexOf(':');
    return port < 0 ? host : host.substring(0, port);
  }

  boolean allowsHost(HttpRequest request) {
    return hosts.contains(ANY) || hosts.contains(hostOf(request));
  }

  /**
   * Whether the origin of {@code request} is allowed to make the request. A request without an
   * {@code Origin} header is always allowed.
   */
  boolean allowsOrigin(HttpRequest request) {
    HttpHeaders headers = request.headers();
    String origin = headers.get(HttpHeaderNames.ORIGIN);
    if (isOpen || origin == null || isListed(origin)) {
      return true;
    }
    // Cross-origin reads are safe. The response has no Access-Control-Allow-Origin header, so the
    // browser does not let the web page read the response.
    boolean onlyReads =
        (request.method().equals(HttpMethod.GET) || request.method().equals(HttpMethod.HEAD))
            && !headers.contains(HttpHeaderNames.UPGRADE);
    return onlyReads || isSameOrigin(origin, headers);
  }

  /** Whether a browser says that a page of another origin has caused {@code request}. */
  static boolean isForeign(HttpRequest request) {
    HttpHeaders headers = request.headers();
    String origin = headers.get(HttpHeaderNames.ORIGIN);
    return origin == null
        ? headers.get("Sec-Fetch-Site", "").endsWith("-site")
        : !isSameOrigin(origin, headers);
  }

  private boolean isListed(String origin) {
    return !origin.equals(ANY) && origins.contains(origin);
  }

  /**
   * Whether the request comes from the server's own origin. The browser's {@code Sec-Fetch-Site}
   * header takes precedence, because a proxy may change the host and the scheme.
   */
  private static boolean isSameOrigin(String origin, HttpHeaders headers) {
    String site = headers.get("Sec-Fetch-Site");
    if (site != null) {
      return site.equals("same-origin");
    }
    String host = headers.get(HttpHeaderNames.HOST, "");
    return origin.equalsIgnoreCase("http://" + host) || origin.equalsIgnoreCase("https://" + host);
  }

  /** The headers that tell a browser which pages may read the response to {@code request}. */
  HttpHeaders responseHeaders(HttpRequest request) {
    HttpHeaders headers = new DefaultHttpHeaders();
    headers.set("Access-Control-Allow-Methods", "POST, GET, OPTIONS, PUT, DELETE");
    headers.set(
        "Access-Control-Allow-Headers",
        "accept, content-type, authorization, if-match, if-none-match, range");
    headers.set("Access-Control-Expose-Headers", "etag, content-range");
    if (isOpen) {
      return headers.set("Access-Control-Allow-Origin", ANY);
    }
    String origin = request.headers().get(HttpHeaderNames.ORIGIN, "");
    if (isListed(origin)) {
      headers.set("Access-Control-Allow-Origin", origin);
    }
    return headers.set(HttpHeaderNames.VARY, "Origin");
  }
}
