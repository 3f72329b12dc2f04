// SPDX-License-Identifier: Apache-2.0
package io.cairn.tls;

import io.cairn.conformancetests.tls.TlsFixture;
import io.cairn.spi.tls.TlsProvider;
import io.cairn.virtualtime.VirtualLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Providers for the kit, each with files of its own. */
final class PemFixture implements TlsFixture {
  private static final CertificateAuthority OWN = CertificateAuthority.create("own", 10);
  private static final CertificateAuthority FOREIGN = CertificateAuthority.create("foreign", 10);

  private final Path folder;

  PemFixture(Path folder) {
    this.folder = folder;
  }

  private TlsProvider provider(CertificateFolder files) {
    return new PemTlsProvider(
        files.options(CertificateFolder.IDENTIFYING), new SteppedScheduler(), VirtualLog.SILENT);
  }

  @Override
  public TlsProvider provider() {
    return provider(new CertificateFolder(folder.resolve("own")).write(OWN, OWN));
  }

  @Override
  public TlsProvider stranger() {
    return provider(
        new CertificateFolder(folder.resolve("foreign")).write("stranger", FOREIGN, OWN, FOREIGN));
  }

  @Override
  public TlsProvider broken() {
    CertificateFolder files = new CertificateFolder(folder.resolve("broken")).write(OWN, OWN);
    try {
      Files.writeString(files.certificate(), "-----BEGIN CERTIFICATE-----\nMIIB");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return provider(files);
  }

  @Override
  public String commonName() {
    return CertificateFolder.COMMON_NAME;
  }

  @Override
  public boolean renew(TlsProvider provider, Renewal renewal) throws IOException {
    CertificateFolder files = new CertificateFolder(folder.resolve("own"));
    switch (renewal) {
      case CERTIFICATE -> files.write(OWN, OWN);
      case TRUST -> files.trust(OWN, FOREIGN);
      case INVALID -> Files.writeString(files.certificate(), "none");
    }
    provider.refresh();
    return true;
  }
}
