// SPDX-License-Identifier: Apache-2.0
/**
 * TLS from PEM files, which are reloaded whenever they change.
 *
 * <ul>
 *   <li>{@code TlsOptions} names the files and the requirements for the remote side.
 *   <li>{@code SslContextFactory} creates the JDK's contexts and engines for a role from the
 *       contents of that role's files. {@code ReloadingEngines} replaces the contexts when the
 *       files change. {@code SessionScope} replaces a context when a certificate in a resumable
 *       session expires.
 *   <li>{@code PeerTrustManager} decides whether a certificate is accepted. It checks revocation,
 *       names and the address, and uses {@code ChainVerifier} to check the chain by Go's rules.
 *   <li>{@code ClientContexts} applies the same rules to services outside the cluster.
 *   <li>{@code CertificateAuthority} creates certificates.
 * </ul>
 *
 * <p>This package opens no sockets and knows no transport. The JDK performs the handshakes.
 * BouncyCastle decodes and creates certificates and keys.
 *
 * <p>Start reading at {@code PemTlsProvider}.
 */
@NullMarked
package io.cairn.tls;

import org.jspecify.annotations.NullMarked;
