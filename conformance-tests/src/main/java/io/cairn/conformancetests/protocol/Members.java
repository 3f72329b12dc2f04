// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.protocol;

import com.google.protobuf.ByteString;
import io.cairn.apiprotos.etcdserverpb.AuthRoleListRequest;
import io.cairn.apiprotos.etcdserverpb.StatusRequest;
import io.cairn.conformancetests.report.CannotRunException;
import io.grpc.StatusRuntimeException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Holds the endpoints of the cluster under test, and the options that restrict the test run. Only
 * one test at a time may use this object.
 */
final class Members implements AutoCloseable {
  private final List<Endpoint> endpoints;
  private final String version;
  private final boolean authenticates;
  private final RunContext runContext;
  private final AtomicInteger clients = new AtomicInteger();
  private final ByteString prefix;

  private Members(
      List<Endpoint> endpoints, String version, boolean authenticates, RunContext runContext) {
    this.authenticates = authenticates;
    this.endpoints = List.copyOf(endpoints);
    this.version = version;
    this.runContext = runContext;
    byte[] run = new byte[6];
    new SecureRandom().nextBytes(run);
    this.prefix = Requests.bytes("cairn-conformance/" + HexFormat.of().formatHex(run) + "/");
  }

  /**
   * Connects to a cluster.
   *
   * @param urls the client URLs of its members
   * @throws CannotRunException if a member does not respond
   */
  static Members connect(List<String> urls, RunContext runContext) throws CannotRunException {
    List<Endpoint> endpoints = new ArrayList<>();
    String version = "";
    boolean authenticates = false;
    try {
      for (String url : urls) {
        Endpoint endpoint = Endpoint.at(url, runContext.tls());
        endpoints.add(endpoint);
        authenticates = authenticates(endpoint, url);
        if (authenticates) {
          endpoint = asAdministrator(endpoint, url, runContext.login());
          endpoints.set(endpoints.size() - 1, endpoint);
        }
        version = version(endpoint, url);
      }
    } catch (CannotRunException e) {
      endpoints.forEach(Endpoint::close);
      throw e;
    } catch (IllegalArgumentException e) {
      endpoints.forEach(Endpoint::close);
      throw new CannotRunException(e.getMessage() == null ? e.toString() : e.getMessage(), e);
    }
    return new Members(endpoints, version, authenticates, runContext);
  }

  /**
   * Checks whether authentication is enabled by attempting a login with an empty name, because etcd
   * 3.4 has no AuthStatus method.
   */
  private static boolean authenticates(Endpoint endpoint, String url) throws CannotRunException {
    try {
      var _ = endpoint.authenticate(new Login("", ""));
      return true;
    } catch (StatusRuntimeException e) {
      return switch (e.getStatus().getCode()) {
        case UNAVAILABLE, DEADLINE_EXCEEDED -> throw noResponse(url, e);
        case INVALID_ARGUMENT -> true;
        default -> false;
      };
    }
  }

  private static Endpoint asAdministrator(Endpoint anonymous, String url, @Nullable Login login)
      throws CannotRunException {
    Endpoint endpoint =
        login == null ? anonymous : anonymous.withToken(new Session(anonymous, login));
    try {
      var _ = endpoint.auth().roleList(AuthRoleListRequest.getDefaultInstance());
      return endpoint;
    } catch (StatusRuntimeException e) {
      throw new CannotRunException(
          "%s requires a login; set '--user' to a user with the role 'root' (%s)"
              .formatted(url, e.getMessage()),
          e);
    }
  }

  private static String version(Endpoint endpoint, String url) throws CannotRunException {
    try {
      return endpoint.maintenance().status(StatusRequest.getDefaultInstance()).getVersion();
    } catch (StatusRuntimeException e) {
      throw noResponse(url, e);
    }
  }

  private static CannotRunException noResponse(String url, StatusRuntimeException e) {
    String reason =
        (e.getMessage() + (e.getCause() == null ? "" : ": " + e.getCause().getMessage()))
            .replace('\n', ' ');
    return new CannotRunException("no member responds at " + url + ": " + reason, e);
  }

  /** Whether authentication is enabled. */
  boolean authenticates() {
    return authenticates;
  }

  /** The version of etcd that the members report, such as {@code 3.7.1}. */
  String version() {
    return version;
  }

  /** The options for this test run. */
  RunContext circumstances() {
    return runContext;
  }

  /** Creates a client for one test. Clients are assigned to the members round-robin. */
  Client client() {
    int number = clients.getAndIncrement();
    return new Client(
        endpoints,
        authenticates,
        number,
        prefix.concat(Requests.bytes(number + "/")),
        runContext.timeout());
  }

  @Override
  public void close() {
    endpoints.forEach(Endpoint::close);
  }
}
