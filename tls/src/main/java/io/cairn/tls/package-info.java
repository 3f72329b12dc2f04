// SPDX-License-Identifier: Apache-2.0
/**
 * TLS from PEM files, renewed whenever they change.
 *
 * <ul>
 *   <li>{@code TlsOptions} names the files and the requirements for the other side.
 *   <li>A {@code SslContextFactory} creates the JDK's TLS context of a role from the contents of
 *       its files; {@code ReloadingEngines} replaces it when they change.
 *   <li>{@code PeerTrustManager} decides whether a certificate is accepted: chain, revocation,
 *       names, address.
 *   <li>{@code CertificateAuthority} creates certificates.
 * </ul>
 *
 * <p>This package knows no sockets and no transport. Handshakes are the JDK's; certificates and
 * keys are read and created with BouncyCastle.
 *
 * <p>Start reading at {@code PemTlsProvider}.
 */
@NullMarked
package io.cairn.tls;

import org.jspecify.annotations.NullMarked;
