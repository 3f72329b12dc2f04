// SPDX-License-Identifier: Apache-2.0
package io.cairn.tls;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.certificates.CertificateNames;
import io.cairn.conformancetests.tls.EnginePair;
import io.cairn.spi.tls.TlsEngines;
import io.cairn.spi.tls.TlsProvider.Role;
import io.cairn.tls.TlsOptions.Port;
import io.cairn.virtualtime.VirtualLog;
import java.io.IOException;
import java.io.InputStream;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Cairn accepts the certificates that etcd accepts, and refuses the others.
 *
 * <p>Two tables among the resources hold the verdicts of etcd 3.7.1. With {@code
 * -Dcairn.etcd=PROGRAM} each test first records the verdicts of that program in {@code target} and
 * compares them with the table.
 */
@Timeout(600)
@Tag("slow")
final class EtcdVerdictsTest {
  private static final String ETCD = System.getProperty("cairn.etcd", "");
  private static final String CHAINS = "etcd-chain-verdicts.txt";
  private static final String HOSTS = "etcd-host-verdicts.txt";

  /** The JDK fails to parse these during the handshake, before Cairn sees them. */
  private static final List<String> REFUSED_BY_THE_JDK = List.of("leaf: empty subject");

  private static final List<String> HOST_NAMES =
      List.of(
          "m1.a.test",
          "M1.A.Test.",
          "x.m1.a.test",
          "a.test",
          "etcd_1",
          "etcd_1.a.test",
          "-m.a.test",
          "*.a.test",
          "127.0.0.1",
          "127.1",
          "[::1]",
          "::ffff:127.0.0.1");

  private static final List<String> ALT_NAMES =
      List.of(
          "DNS:m1.a.test",
          "DNS:M1.A.TEST",
          "DNS:m1.a.test.",
          "DNS:*.a.test",
          "DNS:*.test",
          "DNS:*",
          "DNS:*.*.a.test",
          "DNS:m*.a.test",
          "DNS:m1.*.test",
          "DNS:.a.test",
          "DNS:etcd_1",
          "DNS:-m.a.test",
          "DNS:127.0.0.1",
          "DNS:*.0.0.1",
          "DNS:127.1",
          "IP:127.0.0.1",
          "IP:::1",
          "IP:::ffff:127.0.0.1",
          "URI:https://m1.a.test",
          "email:x@m1.a.test");

  @TempDir Path directory;

  @Test
  @Tag("soak")
  void chainsGetTheVerdictsOfEtcd() throws Exception {
    if (!ETCD.isEmpty()) {
      recordChainVerdicts(Path.of(ETCD));
    }
    Map<String, TestChain> chains = ChainCases.generate();
    Path caFile = TestChain.writeTrusted(chains.values(), directory.resolve("ca.crt"));
    PemTlsProvider member = trusting(caFile);
    TlsEngines listener = member.open(Role.CLIENT_LISTENER);
    TlsEngines dialer = member.open(Role.PEER_CONNECTION);

    List<String> verdicts = new ArrayList<>();
    chains.forEach((name, chain) -> {
      // Each case has its own port, so that the dialer does not try to resume a session.
      int port = verdicts.size() + 1;
      boolean asClient = connects(chain.engine(true), listener.engine("127.0.0.1", port));
      boolean asServer = connects(dialer.engine("localhost", port), chain.engine(false));
      verdicts.add(row(asClient, asServer, name));
    });

    List<String> expected = new ArrayList<>(table(CHAINS));
    for (String name : REFUSED_BY_THE_JDK) {
      expected.set(expected.indexOf(row(true, true, name)), row(false, false, name));
    }
    assertThat(verdicts).hasSizeGreaterThan(300);
    assertSameRows(verdicts, expected);
  }

  @Test
  void hostNamesMatchAsInEtcd() throws Exception {
    if (!ETCD.isEmpty()) {
      recordHostVerdicts(Path.of(ETCD));
    }
    List<String> verdicts = new ArrayList<>();
    for (String altName : ALT_NAMES) {
      CertificateNames names = CertificateNames.of(Draft.leaf().names(altName).certificate());
      verdicts.add(row(altName, HOST_NAMES.stream().filter(names::matches).toList()));
    }

    assertSameRows(verdicts, table(HOSTS));
  }

  private void recordChainVerdicts(Path program) throws Exception {
    Map<String, TestChain> chains = ChainCases.generate();
    Path caFile = TestChain.writeTrusted(chains.values(), directory.resolve("ca.crt"));

    List<String> verdicts = new ArrayList<>();
    try (ServerSocket peer = EtcdProcess.listen();
        EtcdProcess listening = EtcdProcess.listening(program, caFile, "");
        EtcdProcess dialing = EtcdProcess.dialing(program, caFile, peer)) {
      for (Map.Entry<String, TestChain> each : chains.entrySet()) {
        TestChain chain = each.getValue();
        verdicts.add(
            row(listening.acceptsClient(chain), dialing.acceptsServer(chain, peer), each.getKey()));
      }
    }

    Files.write(Path.of("target", CHAINS), verdicts);
    assertSameRows(verdicts, table(CHAINS));
  }

  private void recordHostVerdicts(Path program) throws Exception {
    Map<String, TestChain> chains = new LinkedHashMap<>();
    for (String altName : ALT_NAMES) {
      TestChain chain = new TestChain();
      chain.leaf.names(altName);
      chains.put(altName, chain);
    }
    Path caFile = TestChain.writeTrusted(chains.values(), directory.resolve("ca.crt"));

    Map<String, List<String>> matches = new LinkedHashMap<>();
    for (String host : HOST_NAMES) {
      try (EtcdProcess etcd = EtcdProcess.listening(program, caFile, host)) {
        for (Map.Entry<String, TestChain> each : chains.entrySet()) {
          List<String> hosts = matches.computeIfAbsent(each.getKey(), _ -> new ArrayList<>());
          if (etcd.acceptsClient(each.getValue())) {
            hosts.add(host);
          }
        }
      }
    }

    List<String> verdicts = new ArrayList<>();
    matches.forEach((altName, hosts) -> verdicts.add(row(altName, hosts)));
    Files.write(Path.of("target", HOSTS), verdicts);
    assertSameRows(verdicts, table(HOSTS));
  }

  private PemTlsProvider trusting(Path caFile) {
    CertificateAuthority ca = CertificateAuthority.create("member", 1);
    Port own =
        new CertificateFolder(directory.resolve("member"))
            .write(ca, ca)
            .port(CertificateFolder.IDENTIFYING);
    Port port =
        new Port(own.listener(), own.dialer(), Optional.of(caFile), Optional.empty(), own.checks());
    return new PemTlsProvider(
        new TlsOptions(port, port, Protocols.DEFAULT), new SteppedScheduler(), VirtualLog.SILENT);
  }

  private static boolean connects(SSLEngine client, SSLEngine server) {
    try {
      assertThat(new EnginePair(client, server).exchange("hello")).isEqualTo("hello");
      return true;
    } catch (SSLException refused) {
      return false;
    }
  }

  private static String row(boolean asClient, boolean asServer, String name) {
    return "%-10s %-10s %s"
        .formatted(asClient ? "accepted" : "refused", asServer ? "accepted" : "refused", name);
  }

  private static String row(String altName, List<String> hosts) {
    return "%-24s %s".formatted(altName, hosts.isEmpty() ? "(none)" : String.join("  ", hosts));
  }

  private static List<String> table(String name) throws IOException {
    try (InputStream in =
        Objects.requireNonNull(EtcdVerdictsTest.class.getResourceAsStream(name))) {
      return new String(in.readAllBytes(), UTF_8)
          .lines()
          .filter(line -> !line.startsWith("#"))
          .toList();
    }
  }

  /** Reports only the rows that differ. */
  private static void assertSameRows(List<String> actual, List<String> expected) {
    assertThat(actual.stream().filter(row -> !expected.contains(row)))
        .as("verdicts that are not in the table")
        .isEmpty();
    assertThat(actual).hasSameSizeAs(expected);
  }
}
