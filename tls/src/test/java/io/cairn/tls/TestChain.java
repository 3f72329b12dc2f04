// SPDX-License-Identifier: Apache-2.0
package io.cairn.tls;

import io.cairn.certificates.TrustedCas;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;

/**
 * The certificates that one side presents, and those that the other side trusts. The chain is valid
 * until a test changes it.
 */
final class TestChain {
  final Draft root = Draft.ca("root", TestKey.ROOT);
  final Draft intermediate = Draft.ca("intermediate", TestKey.INTERMEDIATE).issuedBy(root);
  final Draft leaf = Draft.leaf().issuedBy(intermediate);

  /** The certificates that follow the leaf in the handshake. */
  final List<Draft> sent = new ArrayList<>(List.of(intermediate));

  final List<Draft> trusted = new ArrayList<>(List.of(root));

  /** Makes the leaf self-signed and trusted. */
  Draft trustLeaf() {
    sent.clear();
    trusted.set(0, leaf);
    return leaf.issuedBy(leaf);
  }

  /** Inserts another intermediate CA directly above the leaf. */
  Draft deepen() {
    Draft lower = Draft.ca("lower", TestKey.OTHER).issuedBy(leaf.issuer);
    leaf.issuer = lower;
    sent.addFirst(lower);
    return lower;
  }

  List<X509Certificate> presented() {
    List<X509Certificate> presented = new ArrayList<>(List.of(leaf.certificate()));
    sent.forEach(each -> presented.add(each.certificate()));
    return presented;
  }

  TrustedCas trustedCas() {
    return TrustedCas.of(trusted.stream().map(Draft::certificate).toList(), "the test");
  }

  KeyMaterial material() {
    return new KeyMaterial(leaf.key.pair().getPrivate(), presented());
  }

  /** A context that presents this chain, and accepts any server. */
  SSLContext presenter() {
    SSLContext context = ClientContexts.create(material(), TrustedCas.of(List.of(), ""), true);
    context.getClientSessionContext().setSessionTimeout(0);
    return context;
  }

  /** An engine of a new {@link #presenter}. */
  SSLEngine engine(boolean isClient) {
    SSLEngine engine = presenter().createSSLEngine("localhost", 1);
    engine.setUseClientMode(isClient);
    return engine;
  }

  /** Writes the trusted certificates of all {@code chains} to one file. */
  static Path writeTrusted(Iterable<TestChain> chains, Path file) throws IOException {
    List<X509Certificate> all = new ArrayList<>();
    chains.forEach(chain -> chain.trusted.forEach(each -> all.add(each.certificate())));
    new KeyMaterial(TestKey.ROOT.pair().getPrivate(), all)
        .write(file, file.resolveSibling("unused.key"));
    return file;
  }
}
