// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Futures;
import com.google.protobuf.ByteString;
import io.cairn.apiprotos.etcdserverpb.DeleteRangeRequest;
import io.cairn.apiprotos.etcdserverpb.PutRequest;
import io.cairn.apiprotos.etcdserverpb.RangeRequest;
import io.cairn.environment.FreePorts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A member with default options uses the memory and the processors that its machine has. */
@Tag("soak")
final class LargeMachineIT {
  private static final ByteString FIRST = ByteString.copyFromUtf8("large/");
  private static final ByteString END = ByteString.copyFromUtf8("large0");

  @Test
  void burstsBeyondTheSmallestBudgetAreServed(@TempDir Path directory) throws Exception {
    int port = FreePorts.next();
    List<String> command =
        new ArrayList<>(
            List.of(
                "/usr/bin/env", "CAIRN_JAVA_OPTIONS=-XX:MaxRAM=8g -XX:ActiveProcessorCount=16"));
    command.addAll(
        ServerProcess.command(ServerProcess.Kind.CAIRN, "m1", directory.resolve("data"), port));
    try (ServerProcess server = ServerProcess.prepare(command, port, directory.resolve("log"))) {
      server.launch();
      server.awaitReady();
      try (GrpcClient client = new GrpcClient("127.0.0.1", port)) {
        assertThat(Http.get(server.endpoint() + "/metrics").body())
            .contains("read-7")
            .doesNotContain("read-8");

        putAtOnce(client, "medium/", 600, 50_000);
        putAtOnce(client, "large/", 100, 700_000);
        var kv = client.kv(60_000).withMaxInboundMessageSize(Integer.MAX_VALUE);
        var sorted =
            RangeRequest.newBuilder()
                .setKey(FIRST)
                .setRangeEnd(END)
                .setSortTarget(RangeRequest.SortTarget.MOD);
        assertThat(kv.range(sorted.build()).getKvsCount()).isEqualTo(100);
        var deletion =
            DeleteRangeRequest.newBuilder().setKey(FIRST).setRangeEnd(END).setPrevKv(true);
        assertThat(kv.deleteRange(deletion.build()).getPrevKvsCount()).isEqualTo(100);
      }
    }
  }

  private static void putAtOnce(GrpcClient client, String prefix, int count, int bytes)
      throws Exception {
    var put = PutRequest.newBuilder().setValue(ByteString.copyFrom(new byte[bytes]));
    var responses =
        IntStream.range(0, count)
            .mapToObj(
                i -> client.kvFuture().put(put.setKey(ByteString.copyFromUtf8(prefix + i)).build()))
            .toList();
    assertThat(Futures.allAsList(responses).get()).hasSize(count);
  }
}
