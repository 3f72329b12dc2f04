// SPDX-License-Identifier: Apache-2.0
package io.cairn.tls;

import static io.cairn.races.Threads.awaitIdle;
import static io.cairn.races.Threads.together;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.races.RaceTest;
import io.cairn.races.Threads;
import io.cairn.spi.tls.TlsProvider;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

final class ReloadRaces {
  private static final KeyMaterial OLD = CertificateAuthority.create("old", 1).material();
  private static final KeyMaterial RENEWED = CertificateAuthority.create("renewed", 9).material();

  @RaceTest(schedules = 3, lanes = "tls-files")
  void filesThatChangeDuringACheckAreLoadedByTheNext(Threads threads) throws IOException {
    Path directory = threads.directory();
    var files =
        new TlsOptions.Credentials.Files(directory.resolve("crt"), directory.resolve("key"));
    OLD.write(files.certificate(), files.key());
    var port =
        new TlsOptions.Port(
            Optional.of(files),
            Optional.empty(),
            Optional.of(files.certificate()),
            Optional.empty(),
            TlsOptions.Checks.NONE);
    var provider =
        new PemTlsProvider(new TlsOptions(port, port, Protocols.DEFAULT), threads, Threads.LOG);
    var engines = (ReloadingEngines) provider.open(TlsProvider.Role.CLIENT_LISTENER);

    together(
        provider::refresh,
        () -> RENEWED.write(files.certificate(), files.key()),
        () -> engines.engine("client", 1));
    threads.advance(500);
    awaitIdle();

    assertThat(engines.validUntil()).contains(RENEWED.certificate().getNotAfter().toInstant());
  }
}
