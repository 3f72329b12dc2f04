// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution.process;

/**
 * Lifts restrictions of the JDK's TLS that etcd does not have, and that only system properties
 * control. The properties apply to the whole JVM, so an embedded server does not set them.
 */
public final class JsseSettings {
  private JsseSettings() {}

  /** Must be called before the first use of TLS. Properties that the operator has set are kept. */
  public static void apply() {
    // The JDK refuses a server name with an underscore. A member has one certificate, and so has no
    // use for the name.
    setUnlessSet("jdk.tls.server.disableExtensions", "server_name");
    // The JDK refuses more than 8 certificates from a client and 10 from a server. Its limit of
    // 32 KiB for a handshake message still bounds their memory.
    setUnlessSet("jdk.tls.maxCertificateChainLength", "100");
  }

  private static void setUnlessSet(String property, String value) {
    System.setProperty(property, System.getProperty(property, value));
  }
}
