// SPDX-License-Identifier: Apache-2.0
package io.cairn.tls;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The TLS settings of a member.
 *
 * @param clients the settings for client connections
 * @param peers the settings for peer connections
 * @param protocols the versions and cipher suites for both kinds of connection
 */
public record TlsOptions(Port clients, Port peers, Protocols protocols) {
  /**
   * The settings of one kind of connection.
   *
   * @param listener the certificate for accepted connections
   * @param dialer the certificate for outgoing connections
   * @param authorities the file of trusted CAs; without it, the system's CAs are trusted
   * @param revoked the certificate revocation list
   * @param checks further requirements for the remote side
   */
  public record Port(
      Optional<Credentials> listener,
      Optional<Credentials> dialer,
      Optional<Path> authorities,
      Optional<Path> revoked,
      Checks checks) {
    /** Settings with no certificates and no requirements for the remote side. */
    public static final Port NONE =
        new Port(
            Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty(), Checks.NONE);

    /** Whether clients must present a certificate. */
    boolean demandsCertificates() {
      return checks.identifies() || authorities.isPresent();
    }
  }

  /**
   * Requirements for the remote side.
   *
   * @param identifies whether clients are authenticated by their certificate
   * @param commonNames the accepted common names; empty for all
   * @param hostNames the accepted host names, one of which a certificate must match; empty for all
   * @param address whether a certificate must match the source address of the connection
   * @param trustsListeners whether outgoing connections accept any certificate
   */
  public record Checks(
      boolean identifies,
      List<String> commonNames,
      List<String> hostNames,
      boolean address,
      boolean trustsListeners) {
    /** No additional requirements: any certificate from a trusted CA is accepted. */
    public static final Checks NONE = new Checks(false, List.of(), List.of(), false, false);

    /** Copies the lists. At least one of the two lists must be empty. */
    public Checks {
      commonNames = List.copyOf(commonNames);
      hostNames = List.copyOf(hostNames);
      if (!commonNames.isEmpty() && !hostNames.isEmpty()) {
        throw new IllegalArgumentException(
            "allow either common names or host names, not both (cns="
                + commonNames
                + ", hostnames="
                + hostNames
                + ")");
      }
    }
  }

  /** The source of a certificate and its key. */
  public sealed interface Credentials {
    /** The certificate file. It holds the certificate first, and then any intermediate CAs. */
    Path certificate();

    /** The file that holds the private key. */
    Path key();

    /** The file that holds the key's password, if the key is encrypted. */
    default Optional<Path> password() {
      return Optional.empty();
    }

    /** Files provided by the operator. */
    record Files(Path certificate, Path key, Optional<Path> password) implements Credentials {
      /** Creates credentials whose key is not encrypted. */
      public Files(Path certificate, Path key) {
        this(certificate, key, Optional.empty());
      }
    }

    /**
     * A self-signed certificate and its key. The files are generated if they do not exist.
     *
     * @param folder the directory of the files
     * @param hosts the host names and addresses of the certificate
     * @param days how long the certificate is valid
     */
    record Generated(Path folder, List<String> hosts, int days) implements Credentials {
      @Override
      public Path certificate() {
        return folder.resolve("cert.pem");
      }

      @Override
      public Path key() {
        return folder.resolve("key.pem");
      }
    }
  }
}
