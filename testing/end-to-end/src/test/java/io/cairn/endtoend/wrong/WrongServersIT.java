// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.wrong;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import com.google.protobuf.Message;
import io.cairn.apiprotos.etcdserverpb.AlarmRequest;
import io.cairn.conformancetests.Seeds;
import io.cairn.conformancetests.protocol.ProtocolExamination;
import io.cairn.conformancetests.report.Outcome;
import io.cairn.conformancetests.report.Report;
import io.cairn.conformancetests.report.Rule;
import io.cairn.conformancetests.report.RuleResult;
import io.cairn.endtoend.Concurrent;
import io.cairn.endtoend.RootLogin;
import io.cairn.endtoend.ServerProcess;
import io.cairn.endtoend.wrong.WrongServers.WrongServer;
import io.grpc.Status;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The protocol kit fails every faulty server and passes the correct one. */
@Concurrent
@Tag("soak")
final class WrongServersIT {
  /** The timeout is short, because a faulty server may never send what a test waits for. */
  private static final Duration PATIENCE = Duration.ofSeconds(4);

  private static final int DRAWN = 3;

  @TempDir static Path folder;

  private static ServerProcess right;
  private static ServerProcess guarded;

  @BeforeAll
  static void start() throws Exception {
    right =
        ServerProcess.start(ServerProcess.Kind.CAIRN, folder.resolve("m1"), "--backend", "memory");
    guarded =
        ServerProcess.start(
            ServerProcess.Kind.CAIRN,
            folder.resolve("guarded"),
            "--backend=memory",
            "--bcrypt-cost=4");
    RootLogin.enable(guarded.port());
  }

  @AfterAll
  static void stop() {
    right.close();
    guarded.close();
  }

  /**
   * Returns a random sample of the servers without a login, and of those with one. {@code
   * -Dcairn.rules=all} selects all of them, and {@code -Dcairn.rules=LOCK.*} selects those whose
   * rule matches the pattern.
   */
  static Stream<WrongServer> wrongServers() {
    return Stream.concat(select(WrongServers.ALL), select(WrongServers.WITH_LOGIN));
  }

  private static Stream<WrongServer> select(List<WrongServer> servers) {
    String rules = System.getProperty("cairn.rules");
    if (rules == null) {
      Random random = new Random(Seeds.baseOfThisRun());
      return random.ints(0, servers.size()).distinct().limit(DRAWN).sorted().mapToObj(servers::get);
    }
    return servers.stream().filter(wrong -> rules.equals("all") || wrong.rule().matches(rules));
  }

  private static int portFor(WrongServer wrong) {
    return (WrongServers.WITH_LOGIN.contains(wrong) ? guarded : right).port();
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("wrongServers")
  void wrongServerBreaksItsRule(WrongServer wrong) throws Exception {
    try (FaultyProxy proxy = FaultyProxy.start(portFor(wrong), wrong.fault().get())) {
      Report report =
          new ProtocolExamination(List.of(proxy.url()))
              .login("root", RootLogin.PASSWORD)
              .only(List.of(wrong.rule()))
              .patience(PATIENCE)
              .run();

      assertThat(tested(report))
          .as(report.toText())
          .extracting(RuleResult::outcome)
          .containsExactly(Outcome.FAILED);
      assertThat(report.conformant()).isFalse();
    }
  }

  @ParameterizedTest(name = "with login: {0}")
  @ValueSource(booleans = {false, true})
  void rightServerBreaksNoneOfThem(boolean withLogin) throws Exception {
    int port = (withLogin ? guarded : right).port();
    List<String> rules =
        wrongServers()
            .filter(wrong -> portFor(wrong) == port)
            .map(WrongServer::rule)
            .distinct()
            .toList();
    assumeThat(rules).isNotEmpty();
    try (FaultyProxy proxy = FaultyProxy.start(port, Fault.NONE)) {
      Report report =
          new ProtocolExamination(List.of(proxy.url()))
              .login("root", RootLogin.PASSWORD)
              .only(rules)
              .run();

      assertThat(tested(report))
          .as(report.toText())
          .hasSameSizeAs(rules)
          .extracting(RuleResult::outcome)
          .containsOnly(Outcome.PASSED);
      assertThat(report.conformant()).isTrue();
    }
  }

  /** Most rules have no wrong server of their own. None may pass if every response is void. */
  @Test
  void everyOtherRuleFailsAServerThatSaysNothing() throws Exception {
    Fault blank =
        new Fault() {
          @Override
          public Message answer(Message request, Right server) {
            if (request instanceof AlarmRequest alarm
                && alarm.getAction() == AlarmRequest.AlarmAction.DEACTIVATE) {
              var _ = server.ask(request);
              throw Status.DATA_LOSS.asRuntimeException();
            }
            return server.ask(request).getDefaultInstanceForType();
          }

          @Override
          public Throwable error(Throwable failure) {
            return Status.DATA_LOSS.asRuntimeException();
          }

          @Override
          public List<Message> responses(Message response) {
            return List.of(response.getDefaultInstanceForType());
          }
        };
    List<String> others =
        new ArrayList<>(ProtocolExamination.catalogue().rules().stream().map(Rule::id).toList());
    Stream.concat(WrongServers.ALL.stream(), WrongServers.WITH_LOGIN.stream())
        .forEach(wrong -> others.remove(wrong.rule()));
    try (var own =
            ServerProcess.start(
                ServerProcess.Kind.CAIRN, folder.resolve("own"), "--backend=memory");
        FaultyProxy proxy = FaultyProxy.start(own.port(), blank)) {
      Report report =
          new ProtocolExamination(List.of(proxy.url()))
              .only(others)
              .patience(Duration.ofSeconds(1))
              .run();

      assertThat(report.resultsWith(Outcome.FAILED)).isNotEmpty();
      assertThat(report.resultsWith(Outcome.PASSED))
          .map(result -> result.rule().id() + " " + result.rule().sentence())
          .isEmpty();
    }
  }

  private static List<RuleResult> tested(Report report) {
    return report.results().stream().filter(result -> result.tests() > 0).toList();
  }
}
