// SPDX-License-Identifier: Apache-2.0
package com.example.san;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.conformancetests.plugin.FixedSettings;
import io.cairn.conformancetests.tls.TlsConformance;
import io.cairn.conformancetests.tls.TlsFixture;
import io.cairn.spi.tls.TlsIdentity;
import io.cairn.spi.tls.TlsProvider;
import io.cairn.tls.CertificateAuthority;
import io.cairn.tls.CertificateAuthority.Purpose;
import io.cairn.tls.KeyMaterial;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SanTlsTest extends TlsConformance implements TlsFixture {
  private static final CertificateAuthority OWN = CertificateAuthority.create("own", 30);
  private static final CertificateAuthority FOREIGN = CertificateAuthority.create("foreign", 30);

  @TempDir Path scratch;

  @Test
  void alternativeNameStandsInForAMissingCommonName() {
    assertThat(SanTls.named(new TlsIdentity("", List.of("shop"))).commonName()).isEqualTo("shop");
  }

  @Override
  protected TlsFixture fixture() {
    return this;
  }

  @Override
  public TlsProvider provider() {
    return open(OWN, "cert");
  }

  @Override
  public TlsProvider stranger() {
    return open(FOREIGN, "cert");
  }

  @Override
  public TlsProvider broken() {
    return open(OWN, "key");
  }

  @Override
  public String commonName() {
    return "member";
  }

  private TlsProvider open(CertificateAuthority issuer, String certificateFile) {
    try {
      Path files = Files.createTempDirectory(scratch, "pem");
      issuer
          .issue(commonName(), List.of("localhost", "127.0.0.1"), Purpose.MEMBER, 30)
          .write(files.resolve("cert"), files.resolve("key"));
      var trusted = List.of(OWN.material().certificate(), issuer.material().certificate());
      new KeyMaterial(OWN.material().key(), trusted)
          .write(files.resolve("ca"), files.resolve("ca-key"));
      Map<String, String> options = new HashMap<>();
      for (String prefix : List.of("", "peer-")) {
        options.put(prefix + "cert-file", files.resolve(certificateFile).toString());
        options.put(prefix + "key-file", files.resolve("key").toString());
        options.put(prefix + "trusted-ca-file", files.resolve("ca").toString());
        options.put(prefix + "client-cert-auth", "true");
      }
      var plugin = new SanTls();
      return plugin.create(FixedSettings.context(plugin, options));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
