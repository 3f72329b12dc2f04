// SPDX-License-Identifier: Apache-2.0
package io.cairn.client.remote;

import io.grpc.Status;
import java.net.ConnectException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertificateException;
import java.util.Objects;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;

/** Explains a failure of the transport in words that name the likely cause. */
final class Diagnosis {
  static final String SILENT = "did not respond in time";

  private Diagnosis() {}

  /** Returns the rest of a sentence whose subject is the endpoint. */
  static String of(Endpoint endpoint, Status status, boolean hasWorked) {
    if (status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
      return SILENT;
    }
    String detail = detail(status);
    if (has(status, OutOfMemoryError.class)) {
      return "sent more than this JVM has memory for (" + detail + ")";
    }
    if (has(status, CertPathBuilderException.class)
        || causes(status).anyMatch(Diagnosis::isUnknownIssuer)) {
      return "has a certificate that no trusted CA has signed";
    }
    if (has(status, CertificateException.class)) {
      return "has a certificate that is not valid (" + detail + ")";
    }
    if (isCertificateProblem(status)) {
      return "requires a client certificate that it trusts (" + detail + ")";
    }
    if (detail.startsWith("not an SSL/TLS record")) {
      return "does not use TLS";
    }
    if (has(status, ConnectException.class)) {
      return "is not reachable (" + detail.split(": ", -1)[0] + ")";
    }
    if (status.getCode() == Status.Code.UNIMPLEMENTED) {
      return "does not serve etcd's API (" + detail + ")";
    }
    if (detail.contains("First received frame was not SETTINGS")) {
      return "does not speak gRPC" + (endpoint.isSecure() ? "" : " without TLS");
    }
    if (!hasWorked) {
      return "closed the connection, and may require "
          + (endpoint.isSecure() ? "another client certificate or no TLS" : "TLS")
          + " ("
          + detail
          + ")";
    }
    return "broke off the call (" + detail + ")";
  }

  /** Explains a class that is missing, or is not the one that the client was built with. */
  static String ofClassPath(Throwable error) {
    return "the class path is incomplete or inconsistent ("
        + error
        + "); use cairn-client and cairn-spi of one version, keep opentelemetry-api, and do not"
        + " minimize their jars";
  }

  /** Whether either side has rejected the other's certificate. */
  static boolean isCertificateProblem(Status status) {
    return has(status, CertificateException.class)
        || (has(status, SSLException.class)
            && detail(status).matches(".*alert: .*(certificate|unknown_ca).*"));
  }

  private static boolean isUnknownIssuer(Throwable cause) {
    return String.valueOf(cause.getMessage())
        .startsWith("x509: certificate signed by unknown authority");
  }

  private static boolean has(Status status, Class<? extends Throwable> type) {
    return causes(status).anyMatch(type::isInstance);
  }

  /** Returns the first line of the innermost message. */
  private static String detail(Status status) {
    String description = Objects.requireNonNullElse(status.getDescription(), "");
    return causes(status)
        .map(Throwable::getMessage)
        .filter(Objects::nonNull)
        .reduce(description, (outer, inner) -> inner)
        .lines()
        .findFirst()
        .orElse(status.getCode().name());
  }

  private static Stream<Throwable> causes(Status status) {
    return Stream.iterate(status.getCause(), Objects::nonNull, Throwable::getCause);
  }
}
