// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.apiprotos.etcdserverpb.MaintenanceGrpc;
import io.cairn.apiprotos.etcdserverpb.StatusRequest;
import io.cairn.apiprotos.etcdserverpb.StatusResponse;
import io.cairn.conformancetests.report.CannotRunException;
import io.cairn.conformancetests.report.Catalogue;
import io.cairn.conformancetests.report.Options;
import io.cairn.conformancetests.report.Outcome;
import io.cairn.conformancetests.report.Report;
import io.cairn.conformancetests.report.Rule;
import io.cairn.environment.FreePorts;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the kit without a server. The end-to-end tests run it against servers. */
final class ProtocolExaminationTest {
  private static final PrintStream NOWHERE =
      new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);

  @Test
  void everyServiceHasItsRules() {
    Catalogue catalogue = ProtocolExamination.catalogue();

    assertThat(catalogue.rules()).hasSizeGreaterThan(150);
    assertThat(catalogue.rules())
        .extracting(Rule::id)
        .contains("PUT-1", "RANGE-1", "TXN-1", "WATCH-1", "LEASE-1", "MAINT-1", "CLUSTER-1");
  }

  @Test
  void memberThatDoesNotRespondIsNamedInOneLine() {
    String url = "http://" + refusingAddress();

    assertThatThrownBy(() ->
            Members.connect(
                List.of(url),
                new RunContext(false, Duration.ofMinutes(1), List.of(), ClientTls.DEFAULT, null)))
        .isInstanceOf(CannotRunException.class)
        .hasMessageStartingWith("no member responds at " + url + ": UNAVAILABLE")
        .message()
        .doesNotContain("\n");
  }

  @Test
  @Tag("slow")
  void serverWithEndlessPagesIsNotReadForever() throws Exception {
    var status = StatusResponse.newBuilder().setVersion("3.7.1").build();
    Server server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(new EndlessPages())
            .addService(
                new MaintenanceGrpc.MaintenanceImplBase() {
                  @Override
                  public void status(
                      StatusRequest request, StreamObserver<StatusResponse> response) {
                    response.onNext(status);
                    response.onCompleted();
                  }
                })
            .build()
            .start();
    try {
      Report report =
          new ProtocolExamination(List.of("127.0.0.1:" + server.getPort()))
              .only(List.of("RANGE-16"))
              .run();

      assertThat(report.resultsWith(Outcome.FAILED))
          .extracting(result -> result.rule().id())
          .containsExactly("RANGE-16");
    } finally {
      server.shutdownNow();
    }
  }

  @Test
  void differencesAreOfRulesThatExist() {
    Catalogue catalogue = ProtocolExamination.catalogue();

    assertThat(Differences.of("3.4.23").keySet())
        .isNotEmpty()
        .allSatisfy(rule -> assertThat(catalogue.findRule(rule)).as(rule).isPresent());
    assertThat(Differences.of("3.7.1")).isEmpty();
    assertThat(Differences.of("3.8.0-alpha.0")).isEmpty();
    assertThat(Differences.whatEndsTheServer("ORDER-7", "3.4.23")).isPresent();
    assertThat(Differences.whatEndsTheServer("ORDER-7", "3.7.0")).isEmpty();
  }

  @Test
  void versionsCompareByTheirNumbers() {
    assertThat(Differences.compare("3.5.9", "3.5.16")).isNegative();
    assertThat(Differences.compare("3.10.0", "3.9.9")).isPositive();
    assertThat(Differences.compare("3.7", "3.7.0")).isZero();
  }

  @Test
  void unreachableServerIsNotExamined() throws Exception {
    assertCannotRun("'--endpoint' is required");
    String unused = refusingAddress();
    assertCannotRun("an endpoint must be http://host:port", "--endpoint", "ftp://" + unused);
    assertCannotRun("no member responds at " + unused, "--endpoint", unused);
    assertCannotRun("must be 'own' or 'shared'", "--endpoint", unused, "--store", "mine");
    assertCannotRun("does not use https", "--endpoint", "http://" + unused, "--cacert=ca.pem");
    assertCannotRun(
        "cannot read certificates from 'absent.pem'", "--endpoint", unused, "--cacert=absent.pem");
    assertCannotRun("must be given together", "--endpoint", unused, "--cert=cert.pem");
    assertCannotRun("'--password' needs '--user'", "--endpoint", unused, "--password=x");
    assertCannotRun("no rule or group 'LOCKS'", "--endpoint", unused, "--rule=LOCKS");
  }

  private static String refusingAddress() {
    return "127.0.0.1:" + FreePorts.next();
  }

  private static void assertCannotRun(String why, String... arguments) throws Exception {
    Options options = Options.parse(List.of(arguments));

    assertThatThrownBy(() -> new ProtocolKit().run(options, NOWHERE))
        .isInstanceOf(CannotRunException.class)
        .hasMessageContaining(why);
  }

  @Test
  void unknownRulesCannotBeAskedFor() {
    ProtocolExamination examination = new ProtocolExamination(List.of("127.0.0.1:1"));

    assertThatThrownBy(() -> examination.only(List.of("PUT-999")))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("PUT-999");
  }
}
