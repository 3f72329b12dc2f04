// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.conformancetests.protocol.ProtocolKit;
import io.cairn.conformancetests.report.Options;
import io.cairn.conformancetests.report.Outcome;
import io.cairn.conformancetests.report.Report;
import io.cairn.distribution.Distribution;
import io.cairn.distribution.EmbeddedServer;
import io.cairn.spi.plugin.Plugin;
import io.cairn.spi.plugin.PluginDescriptor;
import io.cairn.spi.plugin.PluginDescriptor.Kind;
import io.cairn.spi.store.AuthRequest;
import io.cairn.spi.store.Caller;
import io.cairn.tls.CertificateAuthority;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The tables of {@code docs/internals/conformance-results.md} are complete and true. */
@Concurrent
final class ConformanceResultsIT {
  private static final Path PAGE = Path.of("../../docs/internals/conformance-results.md");

  /** The groups of rules that a build runs, unless {@code -Dcairn.rules=all} is given. */
  private static final List<String> GROUPS =
      List.of("PUT", "DELETE", "TXN", "LEASE", "PERM", "LOCK");

  /** For each kind of plugin, the name prefix of the classes that run its kit. */
  private static final Map<Kind, String> KITS =
      Map.of(
          Kind.STORAGE, "Storage",
          Kind.CONSENSUS, "Consensus",
          Kind.TRANSPORT, "Transport",
          Kind.AUTH, "Access",
          Kind.LOGIN, "Login",
          Kind.TLS, "Tls",
          Kind.ARCHIVE, "Archive",
          Kind.INTERCEPTOR, "Interceptor");

  private final List<PluginDescriptor> shipped =
      Distribution.installed().plugins().stream().map(Plugin::descriptor).toList();

  @TempDir Path directory;

  /** The linked tests are part of the same build, which fails if one of them fails. */
  @Test
  void everyPluginHasARowThatLinksTheTestOfItsKit() throws IOException {
    List<List<String>> rows = rows(3);

    assertThat(rows)
        .as("the plugins in %s", PAGE)
        .extracting(row -> row.get(0) + " " + row.get(1))
        .containsExactlyInAnyOrderElementsOf(
            shipped.stream()
                .map(each -> each.name() + " " + each.kind().name().toLowerCase(Locale.ROOT))
                .toList());
    for (List<String> row : rows) {
      String kit = KITS.get(Kind.valueOf(row.get(1).toUpperCase(Locale.ROOT)));
      if (kit != null) {
        assertThat(PAGE.resolveSibling(row.get(2).replaceAll(".*]\\(|\\).*", "")))
            .content()
            .containsPattern("(extends|new) " + kit + "\\w*(Conformance|Examination|Kit)")
            .doesNotContain("@Disabled");
      }
    }
  }

  @Test
  @Tag("soak")
  void everyBackendPassesTheProtocolKitWithMutualTlsAndALogin() throws Exception {
    List<List<String>> rows = rows(4);
    CertificateAuthority ca = CertificateAuthority.create("test CA", 2);
    ca.material().write(directory.resolve("ca.pem"), directory.resolve("ca-key.pem"));
    ca.issue("nobody", List.of("127.0.0.1"), CertificateAuthority.Purpose.MEMBER, 2)
        .write(directory.resolve("cert.pem"), directory.resolve("key.pem"));

    for (List<String> row : rows) {
      Report report = examine(row.get(0), row.get(1));

      assertThat(report.conformant()).as(report::toText).isTrue();
      assertThat(report.resultsWith(Outcome.PASSED))
          .extracting(result -> result.rule().id().replaceAll("-.*", ""))
          .containsAll(GROUPS);
      assertThat(row).endsWith("mutual TLS, login", "conformant");
    }
    assertThat(rows.stream().map(List::getFirst)).containsAll(names(Kind.STORAGE));
    assertThat(rows.stream().map(row -> row.get(1))).containsAll(names(Kind.TRANSPORT));
  }

  private Report examine(String backend, String transport) throws Exception {
    String name = backend + "-" + transport;
    Path ca = directory.resolve("ca.pem");
    Path cert = directory.resolve("cert.pem");
    Path key = directory.resolve("key.pem");
    try (EmbeddedServer server =
        EmbeddedServer.start(
            "--backend=" + backend,
            "--transport=" + transport,
            "--data-dir=" + directory.resolve(name),
            "--log-outputs=" + directory.resolve(name + ".log"),
            "--bcrypt-cost=4",
            "--listen-client-urls=https://127.0.0.1:0",
            "--advertise-client-urls=https://127.0.0.1:0",
            "--cert-file=" + cert,
            "--key-file=" + key,
            "--trusted-ca-file=" + ca,
            "--client-cert-auth")) {
      for (AuthRequest request :
          List.of(
              new AuthRequest.UserAdd("root", RootLogin.PASSWORD, false),
              new AuthRequest.UserGrantRole("root", "root"),
              new AuthRequest.Enable())) {
        var _ = server.store().auth().execute(Caller.LOCAL, request).toCompletableFuture().join();
      }
      List<String> options =
          new ArrayList<>(
              List.of(
                  "--endpoints=" + server.clientUrl(),
                  "--cacert=" + ca,
                  "--cert=" + cert,
                  "--key=" + key,
                  "--user=root:" + RootLogin.PASSWORD));
      if (!"all".equals(System.getProperty("cairn.rules"))) {
        GROUPS.forEach(group -> options.add("--rule=" + group));
      }
      var silent = new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);
      Report report = new ProtocolKit().run(Options.parse(options), silent);
      ProtocolIT.keep(report, "cairn-tls-" + name);
      return report;
    }
  }

  private List<String> names(Kind kind) {
    return shipped.stream()
        .filter(each -> each.kind() == kind)
        .map(PluginDescriptor::name)
        .toList();
  }

  /** The rows of the table that has this number of columns. */
  private static List<List<String>> rows(int columns) throws IOException {
    return Files.readAllLines(PAGE).stream()
        .filter(line -> line.startsWith("| `"))
        .map(line ->
            Stream.of(line.replace("`", "").split("\\|")).skip(1).map(String::strip).toList())
        .filter(cells -> cells.size() == columns)
        .toList();
  }
}
