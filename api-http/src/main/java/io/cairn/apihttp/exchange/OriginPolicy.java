// SPDX-License-Identifier: Apache-2.0
package io.cairn.apihttp.exchange;

import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.util.NetUtil;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Decides which web pages may use the store: those of the members, and those that {@code --cors}
 * lists.
 *
 * <p>CORS headers are not sufficient, because they only prevent a web page from reading the
 * response. A browser sends no preflight request before it posts a form or opens a WebSocket, so
 * the server must check the origin itself. A page can also make its own host name resolve to the
 * member (DNS rebinding), so the server must check that name too.
 */
public final class OriginPolicy {
  private static final String ANY = "*";

  /** The paths at which a GET can return keys, or the console that asks for them. */
  private static final Pattern DATA_PATH = Pattern.compile("/(kv|console|plugins)\\b");

  /** A list of methods or header names that fits into the one frame of a response's headers. */
  private static final Pattern TOKENS = Pattern.compile("\\w[\\w!#$%&'*+.^`|~, -]{0,4000}(?<! )");

  private final Set<String> origins;
  private final Set<String> hosts;
  private final Supplier<List<String>> memberUrls;
  private final boolean isOpen;

  /** Creates the policy. {@code memberUrls} supplies the client URLs that the members advertise. */
  public OriginPolicy(Set<String> origins, Set<String> hosts, Supplier<List<String>> memberUrls) {
    this.origins = origins;
    this.hosts = hosts;
    this.memberUrls = memberUrls;
    this.isOpen = origins.contains(ANY) && (hosts.isEmpty() || hosts.contains(ANY));
  }

  /** The host that the client asked for, without a port. */
  static String hostOf(HttpRequest request) {
    return hostOf(request.headers().get(HttpHeaderNames.HOST, ""));
  }

  private static String hostOf(String url) {
    String host = url.contains("://") ? url.substring(url.indexOf("://") + 3) : url;
    if (host.startsWith("[")) {
      int end = host.indexOf(']');
      return end < 0 ? host : host.substring(1, end);
    }
    int port = host.indexOf(':');
    return port < 0 ? host : host.substring(0, port);
  }

  /**
   * Whether a request without TLS may use its host name. Without a list of hosts, only a request
   * that may come from a rebinding page is restricted, so that etcd's clients and probes need no
   * option.
   */
  boolean allowsHost(HttpRequest request, String path) {
    return isOpen
        || (hosts.isEmpty() && !mayBeRebound(request, path))
        || isOwnHost(hostOf(request));
  }

  /** A browser sends {@code Origin} with every request but a GET or HEAD. */
  private boolean mayBeRebound(HttpRequest request, String path) {
    String origin = request.headers().get(HttpHeaderNames.ORIGIN);
    return origin == null
        ? onlyReads(request) && DATA_PATH.matcher(path).lookingAt()
        : !isListed(origin) && !isWebSocketOfProgram(request.headers());
  }

  /**
   * Libraries for WebSockets send {@code Origin} too. A page can neither set {@code Upgrade}, nor
   * remove the headers with which its browser describes itself in a handshake.
   */
  private static boolean isWebSocketOfProgram(HttpHeaders headers) {
    return headers.contains(HttpHeaderNames.UPGRADE, HttpHeaderValues.WEBSOCKET, true)
        && !headers.contains(HttpHeaderNames.USER_AGENT)
        && !headers.contains(HttpHeaderNames.ACCEPT_LANGUAGE);
  }

  static boolean onlyReads(HttpRequest request) {
    return request.method().equals(HttpMethod.GET) || request.method().equals(HttpMethod.HEAD);
  }

  private boolean isOwnHost(String host) {
    return host.isEmpty()
        || host.equalsIgnoreCase("localhost")
        || NetUtil.isValidIpV4Address(host)
        || NetUtil.isValidIpV6Address(host)
        || hosts.contains(ANY)
        || hosts.stream().anyMatch(host::equalsIgnoreCase)
        || memberUrls.get().stream().anyMatch(url -> hostOf(url).equalsIgnoreCase(host));
  }

  /** Whether {@code request} comes from no page, or from one that may use the store. */
  boolean allowsOrigin(HttpRequest request) {
    String origin = request.headers().get(HttpHeaderNames.ORIGIN);
    return isOpen || origin == null || isSameOrigin(origin, request.headers()) || isListed(origin);
  }

  /** Whether a browser says that a page of another origin has caused {@code request}. */
  static boolean isForeign(HttpRequest request) {
    HttpHeaders headers = request.headers();
    String origin = headers.get(HttpHeaderNames.ORIGIN);
    return origin == null
        ? headers.get("Sec-Fetch-Site", "").endsWith("-site")
        : !isSameOrigin(origin, headers);
  }

  /** The console of one member queries all the others. */
  private boolean isListed(String origin) {
    return (!origin.equals(ANY) && origins.contains(origin))
        || memberUrls.get().stream().map(OriginPolicy::normal).anyMatch(normal(origin)::equals);
  }

  private static String normal(String url) {
    return url.toLowerCase(Locale.ROOT).replace("//localhost:", "//127.0.0.1:");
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
    String method = request.headers().get(HttpHeaderNames.ACCESS_CONTROL_REQUEST_METHOD);
    String names = request.headers().get(HttpHeaderNames.ACCESS_CONTROL_REQUEST_HEADERS);
    headers.set("Access-Control-Allow-Methods", askedOr(method, "POST, GET, OPTIONS, PUT, DELETE"));
    headers.set(
        "Access-Control-Allow-Headers", askedOr(names, "accept, content-type, authorization"));
    headers.set("Access-Control-Expose-Headers", "etag, content-range");
    if (isOpen) {
      return headers.set("Access-Control-Allow-Origin", ANY);
    }
    String origin = request.headers().get(HttpHeaderNames.ORIGIN);
    if (origin != null && isListed(origin)) {
      headers.set("Access-Control-Allow-Origin", origin);
    }
    // A page that loads a value as a script or an image sends no Origin.
    headers.set("Cross-Origin-Resource-Policy", "same-origin");
    return headers.set(HttpHeaderNames.VARY, "Origin");
  }

  /** The origin alone decides what a page may do, so a preflight is allowed what it asks for. */
  private static String askedOr(@Nullable String asked, String otherwise) {
    return asked != null && TOKENS.matcher(asked).matches() ? asked : otherwise;
  }
}
