// SPDX-License-Identifier: Apache-2.0
package io.cairn.grpctls;

import io.netty.handler.ssl.NotSslRecordException;
import java.nio.channels.ClosedChannelException;
import java.security.cert.CertificateException;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Describes a failed handshake with the same wording as etcd's log. */
final class HandshakeFailure {
  /**
   * The reason given when the remote side disconnects without sending anything, as port scanners
   * and health checks do.
   */
  static final String DISCONNECTED = "EOF";

  private static final String ALERT = "Received fatal alert: ";

  private HandshakeFailure() {}

  static String describe(Throwable failure) {
    Throwable root = failure;
    for (@Nullable Throwable cause = failure; cause != null; cause = cause.getCause()) {
      String message = String.valueOf(cause.getMessage());
      int alert = message.indexOf(ALERT);
      if (alert >= 0) {
        return "remote error: tls: " + alertNamed(message.substring(alert + ALERT.length()));
      }
      if (message.contains("Empty client certificate chain")) {
        return "tls: client didn't provide a certificate";
      }
      if (message.contains("Illegal server name")) {
        return "tls: the Java runtime refuses the server name that the client sent, for example for"
            + " an underscore; start the JVM with -Djdk.tls.server.disableExtensions=server_name";
      }
      if (cause instanceof CertificateException) {
        return message.startsWith("x509: ")
            ? "tls: failed to verify certificate: " + message
            : message;
      }
      if (cause instanceof NotSslRecordException) {
        return "tls: first record does not look like a TLS handshake";
      }
      if (cause instanceof ClosedChannelException || message.contains("user_canceled")) {
        return DISCONNECTED;
      }
      root = cause;
    }
    return String.valueOf(
        root.getMessage()); // The outer exception only says "Unexpected exception".
  }

  private static String alertNamed(String jdk) {
    return jdk.toLowerCase(Locale.ROOT).replace('_', ' ').replaceAll("[^a-z0-9 ].*", "");
  }
}
