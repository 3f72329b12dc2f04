// SPDX-License-Identifier: Apache-2.0
package com.example.san;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.conformancetests.tls.TlsConformance;
import io.cairn.conformancetests.tls.TlsFixture;
import io.cairn.distribution.config.Configuration;
import io.cairn.environment.JsonEventLog;
import io.cairn.environment.SystemTime;
import io.cairn.environment.ThreadLanes;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.plugin.PluginContext;
import io.cairn.spi.tls.TlsIdentity;
import io.cairn.spi.tls.TlsProvider;
import io.cairn.tls.CertificateAuthority;
import io.cairn.tls.CertificateAuthority.Purpose;
import io.cairn.tls.KeyMaterial;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SanTlsTest extends TlsConformance implements TlsFixture {
  private static final CertificateAuthority OWN = CertificateAuthority.create("own", 30);
  private static final CertificateAuthority FOREIGN = CertificateAuthority.create("foreign", 30);

  @TempDir Path scratch;
  private final ThreadLanes lanes =
      new ThreadLanes((what, cause) -> {
        throw new AssertionError(what, cause);
      });

  @AfterEach
  void stopLanes() {
    lanes.close();
  }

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
      List<String> flags = new ArrayList<>();
      for (String prefix : List.of("--", "--peer-")) {
        flags.add(prefix + "cert-file=" + files.resolve(certificateFile));
        flags.add(prefix + "key-file=" + files.resolve("key"));
        flags.add(prefix + "trusted-ca-file=" + files.resolve("ca"));
        flags.add(prefix + "client-cert-auth");
      }
      return new SanTls().create(context(flags.toArray(String[]::new)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private PluginContext context(String... flags) {
    return PluginContext.of(
        Configuration.read(List.of(flags), Map.of()),
        lanes,
        new SystemTime(),
        new JsonEventLog(List.of(System.err), EventLog.Level.ERROR, JsonEventLog.Form.CONSOLE));
  }
}
