// SPDX-License-Identifier: Apache-2.0
package com.example.san;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.conformancetests.plugin.FixedSettings;
import io.cairn.conformancetests.tls.TlsConformance;
import io.cairn.conformancetests.tls.TlsFixture;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.Scheduler;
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

  private int opened;
  private int renewable;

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
    renewable = opened + 1;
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

  @Override
  public boolean renew(TlsProvider provider, Renewal renewal) throws IOException {
    Path files = scratch.resolve("pem" + renewable);
    switch (renewal) {
      case CERTIFICATE -> issue(OWN, files);
      case TRUST -> trust(FOREIGN, files);
      case INVALID -> Files.writeString(files.resolve("cert"), "none");
    }
    provider.refresh();
    return true;
  }

  private void issue(CertificateAuthority issuer, Path files) throws IOException {
    String name = issuer.equals(OWN) ? commonName() : "stranger";
    issuer
        .issue(name, List.of("localhost", "127.0.0.1"), Purpose.MEMBER, 30)
        .write(files.resolve("cert"), files.resolve("key"));
  }

  private static void trust(CertificateAuthority other, Path files) throws IOException {
    var trusted = List.of(OWN.material().certificate(), other.material().certificate());
    new KeyMaterial(OWN.material().key(), trusted)
        .write(files.resolve("ca"), files.resolve("ca-key"));
  }

  private TlsProvider open(CertificateAuthority issuer, String certificateFile) {
    try {
      Path files = Files.createDirectories(scratch.resolve("pem" + ++opened));
      issue(issuer, files);
      trust(issuer, files);
      Map<String, String> options = new HashMap<>();
      for (String prefix : List.of("", "peer-")) {
        options.put(prefix + "cert-file", files.resolve(certificateFile).toString());
        options.put(prefix + "key-file", files.resolve("key").toString());
        options.put(prefix + "trusted-ca-file", files.resolve("ca").toString());
        options.put(prefix + "client-cert-auth", "true");
      }
      var plugin = new SanTls();
      return plugin.create(FixedSettings.context(plugin, options, new AtOnce("test")));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Has no threads and no timers, so that a refresh has ended when it returns. */
  private record AtOnce(String name) implements Scheduler, Lane {
    @Override
    public Lane lane(String name) {
      return new AtOnce(name);
    }

    @Override
    public void execute(Runnable task) {
      task.run();
    }

    @Override
    public Cancellable after(long delayNanos, Lane lane, Runnable task) {
      return () -> {};
    }
  }
}
