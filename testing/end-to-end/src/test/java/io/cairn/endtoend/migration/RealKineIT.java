// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import io.cairn.apiprotos.etcdserverpb.Compare;
import io.cairn.apiprotos.etcdserverpb.PutRequest;
import io.cairn.apiprotos.etcdserverpb.RangeRequest;
import io.cairn.apiprotos.etcdserverpb.RequestOp;
import io.cairn.apiprotos.etcdserverpb.TxnRequest;
import io.cairn.endtoend.Etcdctl;
import io.cairn.endtoend.GrpcClient;
import io.cairn.environment.FreePorts;
import io.cairn.harness.ChildProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Copies the program {@code kine} from the PATH, with its SQLite driver. */
@Tag("soak")
final class RealKineIT {
  private final int port = FreePorts.next();
  private final String url = "http://127.0.0.1:" + port;

  @TempDir Path directory;
  @AutoClose private Migrations test;
  private ChildProcess kine;
  private GrpcClient client;

  @BeforeEach
  void start() throws Exception {
    test = new Migrations(directory);
    assumeTrue(
        Stream.of(System.getenv("PATH").split(":", -1))
            .anyMatch(place -> Files.isExecutable(Path.of(place, "kine"))),
        "kine is not on the PATH");
    List<String> command =
        List.of(
            "kine",
            "--listen-address=127.0.0.1:" + port,
            "--metrics-bind-address=0",
            "--endpoint=sqlite://" + directory + "/state.db?_journal=WAL&_busy_timeout=30000");
    kine = test.keep(ChildProcess.start(command, null, "ine available"));
    kine.awaitReady();
    client = test.keep(new GrpcClient("127.0.0.1", port));
  }

  @Test
  void copyIsEqualAndItsCostGrowsInProportionToTheKeys() throws Exception {
    create(0, 2_000);
    Duration ofFew = costOfCopy("few.db");
    create(2_000, 20_000);

    Duration ofMany = costOfCopy("many.db");

    assertThat(ofMany).as("for ten times the keys").isLessThan(ofFew.multipliedBy(15));
    Path data = directory.resolve("restored");
    new Etcdctl(url).ok("snapshot", "restore", directory + "/many.db", "--data-dir=" + data);
    var restored = test.keep(new GrpcClient("127.0.0.1", test.etcd("--data-dir=" + data).port()));
    assertThat(objects(restored)).hasSize(20_000).isEqualTo(objects(client));
  }

  private void create(int from, int to) {
    for (int i = from; i < to; i++) {
      ByteString key = ByteString.copyFromUtf8("/registry/pods/a_" + i);
      var isAbsent =
          Compare.newBuilder().setKey(key).setTarget(Compare.CompareTarget.MOD).setModRevision(0);
      var put = PutRequest.newBuilder().setKey(key).setValue(ByteString.copyFromUtf8("pod " + i));
      var create =
          TxnRequest.newBuilder()
              .addCompare(isAbsent)
              .addSuccess(RequestOp.newBuilder().setRequestPut(put));
      assertThat(client.kv().txn(create.build()).getSucceeded()).isTrue();
    }
  }

  /** Returns the processor time that kine has spent on the copy. */
  private Duration costOfCopy(String file) throws Exception {
    Duration before = kine.process().info().totalCpuDuration().orElseThrow();
    test.run("snapshot", "from-kine", directory + "/" + file, "--from", url).succeeds();
    return kine.process().info().totalCpuDuration().orElseThrow().minus(before);
  }

  private static List<?> objects(GrpcClient store) {
    var pods =
        RangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("/registry/pods/"))
            .setRangeEnd(ByteString.copyFromUtf8("/registry/pods0"));
    return store.kv().range(pods.build()).getKvsList().stream()
        .map(kv -> kv.toBuilder().clearVersion().build())
        .toList();
  }
}
