// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.tls;

import io.cairn.spi.tls.TlsProvider;
import java.io.IOException;

/** Creates the providers to test. */
public interface TlsFixture {
  /**
   * A provider that trusts its own CA. Its certificate is for the host name {@code localhost} and
   * the address {@code 127.0.0.1}, and its listeners require certificates.
   */
  TlsProvider provider();

  /**
   * Returns a provider like {@link #provider}, but with a certificate from a second CA. The
   * returned provider trusts both CAs, whereas {@link #provider} does not trust the second CA. Its
   * common name should differ too.
   */
  TlsProvider stranger();

  /** A provider whose certificate cannot be read. */
  TlsProvider broken();

  /** The common name in the certificate of {@link #provider}. */
  String commonName();

  /** A change to the configuration of a running provider. */
  enum Renewal {
    /** A new certificate and key from the same CA. */
    CERTIFICATE,
    /** The CA of {@link #stranger} becomes trusted, and nothing else changes. */
    TRUST,
    /** A certificate that cannot be read. */
    INVALID
  }

  /**
   * Changes the configuration of {@code provider}, the latest result of {@link #provider}, and
   * waits until it has checked for changes.
   *
   * @return false if the fixture cannot make this change, which leaves it untested
   */
  default boolean renew(TlsProvider provider, Renewal renewal) throws IOException {
    return false;
  }
}
