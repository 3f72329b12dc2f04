// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.migration;

import static io.cairn.endtoend.migration.Store.put;
import static io.cairn.spi.store.Caller.LOCAL;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.cairn.apiprotos.etcdserverpb.AlarmRequest;
import io.cairn.apiprotos.etcdserverpb.AlarmRequest.AlarmAction;
import io.cairn.apiprotos.etcdserverpb.AuthUserListRequest;
import io.cairn.apiprotos.etcdserverpb.WatchResponse;
import io.cairn.endtoend.Concurrent;
import io.cairn.endtoend.Eventually;
import io.cairn.endtoend.ServerProcess;
import io.cairn.endtoend.wrong.Fault;
import io.cairn.environment.FreePorts;
import io.cairn.spi.store.Alarm;
import io.cairn.spi.store.AuthRequest;
import io.grpc.Status;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A switch either completes, leaves the source writable, or prints the command that makes it so.
 */
@Concurrent
final class SwitchIT {
  private final CompletableFuture<Boolean> finished = new CompletableFuture<>();
  @TempDir Path directory;
  private Migrations test;
  private ServerProcess etcdProcess;
  private Store etcd;
  private Store cairn;

  @BeforeEach
  void start() throws Exception {
    test = new Migrations(directory);
    etcdProcess = test.etcdProcess();
    etcd = test.connect(etcdProcess);
    cairn = test.cairn();
    etcd.fill("first", 40);
  }

  @AfterEach
  void stop() throws Exception {
    finished.complete(true);
    test.close();
  }

  @Test
  void switchDisplacesTheFollowerAndKeepsTheLastChanges() throws Exception {
    Tool follower = test.follow(etcd, cairn).await("lag-ms");
    etcd.grant(1, 100);
    Store source =
        beforeTheFence(() -> {
          etcd.fill("last", 50);
          etcd.revoke(1);
          etcd.grant(2, 200);
        });

    assertThat(test.switchOver(source, cairn).succeeds()).contains("revision 91");

    assertThat(follower.fails()).contains("taken over");
    assertThat(cairn.state()).isEqualTo(etcd.state());
    assertThat(test.switchOver(etcd, cairn).fails()).contains("already complete");
    assertThat(etcd.isFenced()).isTrue();
  }

  @Test
  @Tag("soak")
  void switchBeginsAlthoughADistantTargetAlwaysLags() throws Exception {
    try (Tool follower = test.follow(etcd, cairn)) {
      follower.replays(cairn, etcd.revision());
    }
    Semaphore writable = new Semaphore(1);
    Fault distance =
        Fault.answering((request, right) -> {
          if (Store.isReplayed(request) && writable.tryAcquire()) {
            etcd.write(put("busy", 0));
            writable.release();
            var _ =
                new CompletableFuture<>()
                    .completeOnTimeout(true, 150, TimeUnit.MILLISECONDS)
                    .join();
          }
          return right.ask(request);
        });
    etcd.write(put("busy", 0));

    test.switchOver(beforeTheFence(writable::acquireUninterruptibly), test.behind(cairn, distance))
        .succeeds();

    assertThat(cairn.state()).isEqualTo(etcd.state());
  }

  @Test
  @Tag("soak")
  void wayBackWaitsUntilARestartHasRenewedTheLeases() throws Exception {
    Store source =
        beforeTheFence(() -> {
          etcd.grant(1, 5);
          etcd.write(put("lock", 1));
        });
    Tool forward = test.follow(source, cairn, "--switch").await("Switched");
    Eventually.holds("the expiry on etcd", Tool.TIMEOUT, () -> etcd.lease(1).ttlSeconds() < 0);
    assertThat(cairn.state()).as("the lease is renewed").isEqualTo(etcd.state());
    cairn.write(put("lock", 0));
    cairn.revoke(1);
    forward.close();
    forward.succeeds();

    Tool back = test.switchOver(cairn, etcd).await("restart");
    assertThat(etcd.isFenced()).isTrue();
    etcdProcess.kill();
    etcdProcess.restart();

    back.succeeds();
    assertThat(etcd.state()).isEqualTo(cairn.state());
    assertThat(List.of(etcd.isFenced(), cairn.isFenced())).containsExactly(false, true);
  }

  @Test
  @Tag("soak")
  void slowSwitchIsAbandonedAndLeavesOtherAlarms() throws Exception {
    var others = etcd.alarm(Alarm.Action.ACTIVATE, Alarm.Kind.NOSPACE);

    assertThat(test.follow(etcd, stalledTarget(), "--switch", "--switch-timeout=300ms").fails())
        .contains("--switch-timeout");

    assertThat(etcd.alarm(Alarm.Action.GET, Alarm.Kind.NONE)).isEqualTo(others);
  }

  @Test
  @Tag("soak")
  void realCorruptionAlarmIsRefusedAndStays() throws Exception {
    var _ = etcd.alarm(Alarm.Action.ACTIVATE, Alarm.Kind.CORRUPT);

    assertThat(test.switchOver(etcd, cairn).fails()).contains("CORRUPT");
    assertThat(etcd.isFenced()).isTrue();
  }

  @Test
  void strayWriteUnderTheFenceAbandonsTheSwitch() throws Exception {
    assertThat(test.switchOver(beforeTheFence(() -> cairn.write(put("stray", 0))), cairn).fails())
        .contains("written to the target");
    assertThat(etcd.isFenced()).isFalse();
  }

  @Test
  @Tag("soak")
  void lastMomentChangeOfRolesAbandonsTheSwitch() throws Exception {
    Store source = beforeTheFence(() -> execute(etcd, new AuthRequest.RoleAdd("late")));

    assertThat(test.switchOver(source, cairn).fails()).contains("role \"late\"");
    assertThat(etcd.isFenced()).isFalse();
  }

  @Test
  @Tag("soak")
  void disarmedSourceIsReported() throws Exception {
    Tool tool = test.follow(etcd, cairn, "--switch").await("Switched");

    etcd.etcdctl("alarm disarm");

    assertThat(tool.fails()).contains("disarmed");
  }

  @Test
  @Tag("soak")
  void signalLiftsTheFence() throws Exception {
    ServerProcess tool = test.switchProcess(etcd, stalledTarget());
    Eventually.holds("the fence", Tool.TIMEOUT, etcd::isFenced);

    assertThat(tool.stop()).isNotZero();

    assertThat(etcd.isFenced()).as("%s", tool.log()).isFalse();
  }

  @Test
  @Tag("soak")
  void killedSwitchHasPrintedItsRemedyAndCanBeFinished() throws Exception {
    ServerProcess tool = test.switchProcess(etcd, stalledTarget());
    Eventually.holds("the fence", Tool.TIMEOUT, etcd::isFenced);
    tool.signal("KILL");
    List<String> printed = tool.awaitEnd(60).lines();

    assertThat(test.switchOver(etcd, cairn).succeeds()).contains("unfinished");

    assertThat(cairn.state()).isEqualTo(etcd.state());
    runRemedy(printed, "");
    assertThat(etcd.isFenced()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("soak")
  void fenceWithALostResponseIsLiftedOrItsRemedyIsRepeated(boolean staysUnreachable)
      throws Exception {
    Store source =
        test.behind(
            etcd,
            Fault.answering((request, right) -> {
              if (is(request, AlarmAction.DEACTIVATE) && staysUnreachable) {
                throw Status.INTERNAL.asRuntimeException();
              }
              Message response = right.ask(request);
              if (is(request, AlarmAction.ACTIVATE)) {
                throw Status.INTERNAL.asRuntimeException();
              }
              return response;
            }));
    Tool tool = test.switchOver(source, cairn);

    tool.fails();

    assertThat(etcd.isFenced()).isEqualTo(staysUnreachable);
    assertThat(tool.output().lines()).filteredOn(line -> line.endsWith("alarm disarm")).hasSize(2);
  }

  @Test
  @Tag("soak")
  void changedPasswordIsRefusedUntilTheOperatorVouchesForThatUser() throws Exception {
    execute(
        etcd,
        new AuthRequest.UserAdd("app", "new", false),
        new AuthRequest.UserAdd("shop", "new", false));
    assertThat(test.switchOver(etcd, cairn).fails()).contains("user \"app\"");
    execute(
        cairn,
        new AuthRequest.UserAdd("app", "new", false),
        new AuthRequest.UserAdd("shop", "old", false));
    Tool follower = test.follow(etcd, cairn).await("password:shop");

    assertThat(test.follow(etcd, cairn, "--switch", "--accept=password:app").fails())
        .contains("password:shop")
        .doesNotContain("password:app");

    etcd.write(put("still followed", 0));
    follower.replays(cairn, etcd.revision());
    assertThat(
            test.follow(
                    etcd,
                    cairn,
                    "--switch",
                    "--no-wait",
                    "--accept=password:app",
                    "--accept=password:shop")
                .succeeds())
        .contains("But the password of user \"shop\"");
  }

  @Test
  @Tag("soak")
  void changeOfRolesAfterTheSwitchIsReported() throws Exception {
    Tool tool = test.follow(etcd, cairn, "--switch").await("Switched");

    execute(etcd, new AuthRequest.RoleAdd("late"));

    assertThat(tool.fails()).contains("role", "void");
  }

  @Test
  @Tag("soak")
  void alarmThatIsListedButHasNoEffectIsReported() throws Exception {
    Tool tool = test.follow(etcd, cairn, "--switch").await("Switched");

    var _ = etcd.alarm(Alarm.Action.ACTIVATE, Alarm.Kind.NOSPACE);

    assertThat(tool.fails()).contains("NOSPACE", "revision 41");
    assertThat(etcd.isFenced()).isTrue();
  }

  @Test
  @Tag("soak")
  void stalledSourceIsUnknownUntilItRefusesConnections() throws Exception {
    Tool tool = test.follow(etcd, cairn, "--switch").await("Switched");

    etcdProcess.signal("STOP");

    assertThat(tool.await(etcd.url() + " is unknown").output()).doesNotContain("stopped serving");
    etcdProcess.kill();
    assertThat(tool.succeeds()).contains("stopped serving");
  }

  @Test
  @Tag("soak")
  void restartedFollowerDoesNotDisplaceTheSwitch() throws Exception {
    Tool switching = test.switchOver(etcd, stalledTarget());
    Eventually.holds("the fence", Tool.TIMEOUT, etcd::isFenced);

    Tool follower = test.follow(etcd, cairn).await("is switching");
    finished.complete(true);

    switching.succeeds();
    assertThat(follower.fails()).contains("taken over");
    assertThat(cairn.state()).isEqualTo(etcd.state());
  }

  @Test
  @Tag("soak")
  void lastRevisionsAreComparedEventByEvent() throws Exception {
    Fault damage =
        new Fault() {
          @Override
          public List<Message> responses(Message response) {
            if (!(response instanceof WatchResponse watch)) {
              return List.of(response);
            }
            var changed = watch.toBuilder();
            changed.getEventsBuilderList().forEach(event -> event.getKvBuilder().clearValue());
            return List.of(changed.build());
          }
        };

    Tool tool =
        test.switchOver(
            beforeTheFence(() -> etcd.write(put("last", 0))), test.behind(cairn, damage));

    assertThat(tool.fails()).contains("events", "revision 42");
    assertThat(etcd.isFenced()).isFalse();
  }

  @Test
  void whatWillNotComeAlongIsNamed() throws Exception {
    Store source =
        test.etcd(
            "--enable-v2",
            "--max-txn-ops=300",
            "--max-request-bytes=3145728",
            "--quota-backend-bytes=900000000000");
    var write =
        ServerProcess.run(
            null,
            Map.of("PATH", System.getenv("PATH"), "ETCDCTL_API", "2"),
            List.of("etcdctl", "--endpoints", source.url(), "set", "leader", "db1"));
    assertThat(write.lines()).contains("db1");

    assertThat(test.follow(source, cairn, "--switch", "--to-is-copy").fails())
        .contains("--accept=v2-keys");
    assertThat(
            test.follow(source, cairn, "--switch", "--to-is-copy", "--no-wait", "--accept=v2-keys")
                .succeeds())
        .contains(
            "But the source has v2 keys",
            "--max-txn-ops, about 300",
            "--max-request-bytes, about 3145728",
            "--quota-backend-bytes, about 900000000000");
  }

  @Test
  @Tag("soak")
  void eachSideHasItsOwnCertificatesAndLogin() throws Exception {
    List<String> command =
        new ArrayList<>(
            List.of("follow", "--switch", "--no-wait", "--to-is-copy", "--accept=password:root"));
    for (String side : List.of("from", "to")) {
      Path files = directory.resolve(side + "'s files");
      test.run("cert", "--dir=" + files, "member=127.0.0.1", "--client=mover").succeeds();
      int port = FreePorts.next();
      Store store =
          test.cairn(
              "https",
              port,
              "--client-cert-auth",
              "--trusted-ca-file=" + files + "/ca.crt",
              "--cert-file=" + files + "/member.crt",
              "--key-file=" + files + "/member.key");
      store.fill("key", side.length());
      execute(
          store,
          new AuthRequest.UserAdd("root", side + "-secret", false),
          new AuthRequest.UserGrantRole("root", "root"),
          new AuthRequest.Enable());
      Files.writeString(files.resolve("password"), side + "-secret\n");
      Stream.of(
              "=https://127.0.0.1:" + port,
              "-cacert=@/ca.crt",
              "-cert=@/mover.crt",
              "-key=@/mover.key",
              "-user=root",
              "-password-file=@/password")
          .forEach(option -> command.add("--" + side + option.replace("@", files.toString())));
    }

    assertThat(
            test.run(
                    command.stream()
                        .filter(option -> !option.matches("--to-(user|password).*"))
                        .toArray(String[]::new))
                .fails())
        .contains("the target", "--to-user");
    String output = test.run(command.toArray(String[]::new)).succeeds();

    assertThat(output).contains("revision 5").doesNotContain("secret");
    runRemedy(output.lines().toList(), "from-secret");
  }

  private Store beforeTheFence(Runnable change) throws IOException {
    return test.behind(
        etcd,
        Fault.answering((request, right) -> {
          if (is(request, AlarmAction.ACTIVATE)) {
            change.run();
          }
          return right.ask(request);
        }));
  }

  /** Returns a target that never lists its users under the fence. */
  private Store stalledTarget() throws IOException {
    return test.behind(
        cairn,
        Fault.answering((request, right) -> {
          if (request instanceof AuthUserListRequest && etcd.isFenced()) {
            var _ = finished.join();
          }
          return right.ask(request);
        }));
  }

  private static void runRemedy(List<String> printed, String password) throws Exception {
    String remedy =
        printed.stream().filter(line -> line.endsWith("alarm disarm")).findFirst().orElseThrow();
    var ended =
        ServerProcess.run(
            null,
            Map.of("PATH", System.getenv("PATH")),
            List.of("/bin/sh", "-c", remedy + " --password=" + password));
    assertThat(ended.lines()).anyMatch(line -> line.contains("alarm:CORRUPT"));
  }

  private static boolean is(Message request, AlarmAction action) {
    return request instanceof AlarmRequest alarm && alarm.getAction() == action;
  }

  private static void execute(Store store, AuthRequest... requests) {
    for (AuthRequest request : requests) {
      var _ = store.service().auth().execute(LOCAL, request).toCompletableFuture().join();
    }
  }
}
