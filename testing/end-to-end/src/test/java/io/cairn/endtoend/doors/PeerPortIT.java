// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.doors;

import static io.cairn.endtoend.doors.EveryDoorIT.SECURE;
import static io.cairn.endtoend.doors.ManualCluster.MEMBERS;
import static io.cairn.endtoend.doors.ManualCluster.block;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.cairn.endtoend.ServerProcess;
import io.cairn.endtoend.manual.ManualPage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Even with one CA for both ports, a client does not pass as a member. */
@Tag("soak")
final class PeerPortIT {
  private static final long UNLISTED_ID = 7;
  private static final Path LAUNCHER = ServerProcess.launcher();

  private final AtomicBoolean isDone = new AtomicBoolean();

  @TempDir Path directory;

  @Test
  void strangersAreRefusedAndDisturbNoWrite() throws Exception {
    ManualPage page = ManualPage.read("operate/tls.md");
    String open =
        block(page, SECURE, "cairn --name").strip().replace("members-ca.crt", "ca.crt")
            + " --auto-rejoin";
    try (ManualCluster cluster = new ManualCluster(directory)) {
      assertThat(cluster.run(LAUNCHER, block(page, SECURE, "--client root"))).isZero();
      assertThat(cluster.run(LAUNCHER, "cairnutl cert --client shop")).isZero();
      cluster.copyCertificates();
      cluster.startAll(LAUNCHER, open);
      cluster.doors(1).confineShop();
      Doors first = cluster.doors(1);
      List<Doors> all = MEMBERS.stream().map(cluster::doors).toList();
      FutureTask<Integer> writes = new FutureTask<>(() -> write(all));
      Thread.ofPlatform().daemon().start(writes);

      String term = header(first).get("raftTerm").getAsString();
      for (long id :
          List.of(
              UNLISTED_ID,
              idOf(cluster.doors(2), "memberId"),
              idOf(cluster.doors(3), "memberId"))) {
        for (String method : List.of("Consensus", "Snapshot", "Kernel")) {
          for (Map<String, String> more :
              List.of(
                  Map.<String, String>of(),
                  Map.of("cairn-key", "0".repeat(64)),
                  Map.of("cairn-call-back", "made"))) {
            assertThat(poseAs(id, first, method, more)).contains("lacks the cluster's key");
          }
        }
      }
      assertThat(poseAs(UNLISTED_ID, first, "Join", Map.of())).contains("must not add members");
      assertThat(header(first).get("raftTerm").getAsString()).isEqualTo(term);
      isDone.set(true);

      int written = writes.get(2, TimeUnit.MINUTES);

      for (Doors doors : all) {
        try (Visitor reader = new Visitor(doors.clientPort(), Optional.of(doors.root()))) {
          String count =
              "{'key':'%s','range_end':'%s','count_only':true}"
                  .formatted(base64("load/"), base64("load0"));
          assertThat(reader.call("Range", count, Map.of()))
              .contains("\"count\":\"" + written + "\"");
        }
      }
    } finally {
      isDone.set(true);
    }
  }

  /**
   * Calls the peer port with a client's certificate, and the handshake of the member {@code id}.
   */
  private static String poseAs(long id, Doors target, String method, Map<String, String> more)
      throws IOException {
    ByteBuffer hello = ByteBuffer.allocate(45).putShort((short) 1).putShort((short) 1);
    hello
        .putLong(idOf(target, "clusterId"))
        .putLong(id)
        .putLong(idOf(target, "memberId"))
        .putLong(1)
        .putLong(1);
    Map<String, String> headers = new TreeMap<>(more);
    headers.put("cairn-hello-bin", Base64.getEncoder().encodeToString(hello.array()));
    try (Visitor peer = new Visitor(target.peerPort(), Optional.of(target.shop()))) {
      return peer.callRaw("cairn.Peer/" + method, "", headers);
    }
  }

  private static long idOf(Doors member, String field) throws IOException {
    return Long.parseUnsignedLong(header(member).get(field).getAsString());
  }

  private static JsonObject header(Doors member) throws IOException {
    try (Visitor client = new Visitor(member.clientPort(), Optional.of(member.root()))) {
      String status = client.call("Status", "{}", Map.of());
      assertThat(status).startsWith("OK ");
      return JsonParser.parseString(status.substring(3))
          .getAsJsonObject()
          .getAsJsonObject("header");
    }
  }

  /**
   * Puts one key after another, and returns their number. Each put must succeed at some member
   * within two rounds, which it cannot while the majority is down.
   */
  private int write(List<Doors> members) throws IOException {
    List<Visitor> clients = new ArrayList<>();
    try {
      for (Doors doors : members) {
        clients.add(new Visitor(doors.clientPort(), Optional.of(doors.root())));
      }
      int written = 0;
      for (int failures = 0; !isDone.get() || failures > 0; ) {
        String put = "{'key':'" + base64("load/" + written) + "'}";
        String outcome =
            clients.get((written + failures) % clients.size()).call("Put", put, Map.of());
        failures = outcome.startsWith("OK") ? 0 : failures + 1;
        written += failures == 0 ? 1 : 0;
        assertThat(failures).as(outcome).isLessThan(2 * clients.size());
      }
      return written;
    } finally {
      clients.forEach(Visitor::close);
    }
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
  }
}
