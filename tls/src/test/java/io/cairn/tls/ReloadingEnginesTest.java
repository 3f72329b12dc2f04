// SPDX-License-Identifier: Apache-2.0
package io.cairn.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.InstanceOfAssertFactories.DOUBLE;

import io.cairn.certificates.PemFile;
import io.cairn.conformancetests.tls.EnginePair;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.tls.TlsEngines;
import io.cairn.spi.tls.TlsProvider.Role;
import io.cairn.virtualtime.Scrape;
import io.cairn.virtualtime.VirtualLog;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests two members. The first member's TLS files change while that member is running. */
final class ReloadingEnginesTest {
  private static final CertificateAuthority FORMER = CertificateAuthority.create("former", 10);
  private static final CertificateAuthority NEXT = CertificateAuthority.create("next", 10);

  @TempDir Path folder;
  private final SteppedScheduler scheduler = new SteppedScheduler();
  private final List<String> logged = new ArrayList<>();
  private final EventLog log =
      new VirtualLog(event -> logged.add(event.level() + " " + event.text()));
  private CertificateFolder files;
  private PemTlsProvider provider;
  private PemTlsProvider former;
  private PemTlsProvider next;

  @BeforeEach
  void openAll() throws Exception {
    files = new CertificateFolder(folder.resolve("changing")).write(FORMER, FORMER);
    provider = provider(files, scheduler);
    var _ = provider.open(Role.PEER_LISTENER);
    former = provider(new CertificateFolder(folder.resolve("a")).write(FORMER, FORMER, NEXT));
    next = provider(new CertificateFolder(folder.resolve("b")).write(NEXT, FORMER, NEXT));
  }

  private PemTlsProvider provider(CertificateFolder of) {
    return provider(of, new SteppedScheduler());
  }

  private PemTlsProvider provider(CertificateFolder of, SteppedScheduler time) {
    return new PemTlsProvider(of.options(CertificateFolder.IDENTIFYING), time, log);
  }

  private String connect(PemTlsProvider client) throws Exception {
    return new EnginePair(
            client.open(Role.PEER_CONNECTION).engine("localhost", 1),
            provider.open(Role.PEER_LISTENER).engine("127.0.0.1", 1))
        .exchange("hello");
  }

  @Test
  void changedAuthoritiesCountForNewConnections() throws Exception {
    assertThatThrownBy(() -> connect(next))
        .isInstanceOf(SSLException.class)
        .hasStackTraceContaining("x509: certificate signed by unknown authority");

    files.trust(FORMER, NEXT);
    scheduler.step();

    assertThat(connect(next)).isEqualTo("hello");
    assertThat(connect(former)).isEqualTo("hello");
  }

  @Test
  void caThatEndsFirstCountsForTheDaysLeft() {
    CertificateAuthority brief = CertificateAuthority.create("brief", 2);
    files.write(brief, brief, NEXT);
    scheduler.step();

    Scrape scrape = Scrape.of(provider);

    assertThat(scrape.values()).values().first(DOUBLE).isBetween(1.9, 2.0);
  }

  @Test
  void revocationListThatIsCutOffIsRefused() throws Exception {
    FORMER.revoke(List.of(BigInteger.ONE), files.revoked());
    NEXT.revoke(List.of(BigInteger.TWO), folder.resolve("second"));
    String first = asPem(files.revoked());
    String second = asPem(folder.resolve("second"));

    for (int length = "-----B".length(); length < second.indexOf("-----END"); length++) {
      PemFile cut = new PemFile(files.revoked(), first + second.substring(0, length));
      assertThatThrownBy(cut::revokedSerials).as("%d", length).hasMessageContaining("incomplete");
    }
    String joined = Files.readString(files.authorities()) + first.strip() + second;
    Files.writeString(files.revoked(), joined, StandardCharsets.UTF_16);
    assertThat(PemFile.read(files.revoked()).revokedSerials())
        .containsExactly(BigInteger.ONE, BigInteger.TWO);
  }

  private static String asPem(Path list) throws IOException {
    return "-----BEGIN X509 CRL-----\n%s\n-----END X509 CRL-----\n"
        .formatted(Base64.getMimeEncoder().encodeToString(Files.readAllBytes(list)));
  }

  @Test
  void joinedListsInDerAreReadWholeOrRefused() throws Exception {
    Path file = files.revoked();
    FORMER.revoke(List.of(BigInteger.ONE), file);
    NEXT.revoke(List.of(BigInteger.TWO), folder.resolve("second"));
    String first = PemFile.read(file).content();
    String second = PemFile.read(folder.resolve("second")).content();

    assertThat(new PemFile(file, first + second).revokedSerials())
        .containsExactly(BigInteger.ONE, BigInteger.TWO);
    assertThatThrownBy(new PemFile(file, asPem(file) + second)::revokedSerials)
        .hasMessageContaining("mixes");
    for (int length = 1; length < second.length(); length++) {
      PemFile cut = new PemFile(file, first + second.substring(0, length));
      assertThatThrownBy(cut::revokedSerials).as("%d", length).isInstanceOf(IOException.class);
    }
  }

  @Test
  void removedCaLosesItsConnectionsInBothDirections() throws Exception {
    files.trust(FORMER, NEXT);
    scheduler.step();
    List<String> closed = new ArrayList<>();
    for (Role role : List.of(Role.PEER_LISTENER, Role.PEER_CONNECTION)) {
      TlsEngines engines = provider.open(role);
      var _ = engines.whenRevoked(sessionWith(former, role), () -> closed.add("former " + role));
      var _ = engines.whenRevoked(sessionWith(next, role), () -> closed.add("next " + role));
    }
    files.write(NEXT, FORMER, NEXT);
    scheduler.step();
    assertThat(closed).isEmpty();

    files.trust(NEXT);
    scheduler.step();

    assertThat(closed).containsExactly("former PEER_LISTENER", "former PEER_CONNECTION");
  }

  @Test
  void handshakeThatEndsAfterTheRemovalOfItsCaIsClosedToo() throws Exception {
    SSLSession session = sessionWith(former, Role.PEER_LISTENER);
    files.trust(NEXT);
    scheduler.step();
    AtomicInteger closings = new AtomicInteger();

    var _ = provider.open(Role.PEER_LISTENER).whenRevoked(session, closings::incrementAndGet);
    scheduler.step();
    scheduler.step();

    assertThat(closings).hasValue(1);
  }

  /** Connects with {@code other}, and returns the session of the side that has {@code role}. */
  private SSLSession sessionWith(PemTlsProvider other, Role role) throws Exception {
    boolean listens = role == Role.PEER_LISTENER;
    SSLEngine dialer =
        (listens ? other : provider).open(Role.PEER_CONNECTION).engine("localhost", 1);
    SSLEngine listener =
        (listens ? provider : other).open(Role.PEER_LISTENER).engine("127.0.0.1", 1);
    assertThat(new EnginePair(dialer, listener).exchange("hello")).isEqualTo("hello");
    return (listens ? listener : dialer).getSession();
  }

  @Test
  void refreshReadsFilesAtOnce() throws Exception {
    files.trust(FORMER, NEXT);

    provider.refresh();

    assertThat(connect(next)).isEqualTo("hello");
  }

  @Test
  void daysUntilTheCertificateExpiresArePublished() {

    Scrape scrape = Scrape.of(provider);

    assertThat(scrape.samples()).extracting(Scrape.Sample::type).containsOnly("gauge");
    assertThat(scrape.values())
        .containsOnlyKeys("cairn_tls_certificate_days_left[role, peer listener]")
        .values()
        .first(DOUBLE)
        .isBetween(9.9, 10.0);
  }

  @Test
  void incompleteFileIsReportedOnceAndPreviousOneKept() throws Exception {
    String whole = Files.readString(files.certificate());
    Files.writeString(files.certificate(), whole.substring(0, whole.length() / 2));
    scheduler.step();
    scheduler.step();

    assertThat(connect(former)).isEqualTo("hello");
    assertThat(logged)
        .filteredOn(line -> line.contains("cannot use changed TLS files"))
        .singleElement()
        .asString()
        .contains("member.crt");

    Files.writeString(files.certificate(), whole);
    scheduler.step();
    assertThat(connect(former)).isEqualTo("hello");
    assertThat(logged.getLast()).startsWith("INFO loaded changed TLS files");
  }

  /**
   * Kubernetes mounts secrets this way: the files are links into a directory that is swapped
   * atomically.
   */
  @Test
  void filesExchangedThroughSymbolicLinksCount() throws Exception {
    Path data = folder.resolve("mounted/..data");
    Files.createDirectories(data.getParent());
    var _ = new CertificateFolder(folder.resolve("mounted/1")).write(FORMER, FORMER);
    var _ = new CertificateFolder(folder.resolve("mounted/2")).write(NEXT, FORMER, NEXT);
    Files.createSymbolicLink(data, Path.of("1"));
    provider = provider(new CertificateFolder(data), scheduler);
    assertThat(connect(former)).isEqualTo("hello");

    Path exchanged = folder.resolve("mounted/..new");
    Files.createSymbolicLink(exchanged, Path.of("2"));
    Files.move(exchanged, data, StandardCopyOption.ATOMIC_MOVE);
    scheduler.step();

    assertThat(connect(next)).isEqualTo("hello");
  }
}
