// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.process;

/**
 * Lifts TLS restrictions that the JDK imposes but etcd does not. Only system properties control
 * these restrictions. The properties apply to the whole JVM, so an embedded server does not set
 * them.
 */
public final class JsseSettings {
  private JsseSettings() {}

  /**
   * Sets the properties, except those that the operator has already set. Call this before the first
   * use of TLS.
   */
  public static void apply() {
    // Disable SNI, because the JDK refuses a server name with an underscore. A member has only one
    // certificate, so it does not need SNI to select a certificate.
    setUnlessSet("jdk.tls.server.disableExtensions", "server_name");
    // Allow longer certificate chains. By default the JDK accepts at most 8 certificates from a
    // client and 10 from a server. Memory use is still bounded, because a handshake message is
    // limited to 32 KiB.
    setUnlessSet("jdk.tls.maxCertificateChainLength", "100");
  }

  private static void setUnlessSet(String property, String value) {
    System.setProperty(property, System.getProperty(property, value));
  }
}
