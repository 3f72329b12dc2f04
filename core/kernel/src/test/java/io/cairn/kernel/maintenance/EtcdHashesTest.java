// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.maintenance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.kernel.virtual.KernelWorld;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.CompactRequest;
import io.cairn.spi.store.DeleteRequest;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.MaintenanceService.KvHash;
import io.cairn.spi.store.Operation;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.TxnRequest;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Replays histories from a file with etcd's hashes, before and after compactions. */
final class EtcdHashesTest {
  @AutoClose private KernelWorld world = new KernelWorld();

  @Test
  void hashesAreThoseOfEtcd() throws IOException {
    int hashes = 0;
    long compacted = -1;
    for (String line : lines()) {
      String[] words = line.split(" ", -1);
      switch (words[0]) {
        case "new" -> {
          world.close();
          world = new KernelWorld();
          compacted = -1;
        }
        case "txn" -> apply(words);
        case "compact" -> {
          compacted = Long.parseLong(words[1]);
          world.done(
              world.kernel().kv().compact(Caller.LOCAL, new CompactRequest(compacted, true)));
        }
        case "hash" -> {
          hashes++;
          KvHash hash =
              world.done(
                  world.kernel().maintenance().hashKv(Caller.LOCAL, Long.parseLong(words[1])));
          if (Long.parseLong(words[3]) < compacted) {
            // etcd has kept a hash from before the compaction. Cairn hashes what is left.
            assertThat(hash.compactRevision()).isEqualTo(compacted);
            assertThat(hash.hashRevision()).isEqualTo(compacted);
            continue;
          }
          assertThat(
                  "hash %s %d %d %d"
                      .formatted(
                          words[1],
                          Integer.toUnsignedLong(hash.hash()),
                          hash.compactRevision(),
                          hash.hashRevision()))
              .isEqualTo(line);
        }
        default -> {} // a comment
      }
    }
    assertThat(hashes).isGreaterThan(400);
  }

  private void apply(String[] words) {
    List<Operation> operations = new ArrayList<>();
    for (int i = 1; i < words.length; i++) {
      String[] put = words[i].split("=", -1);
      Bytes key = Bytes.utf8(put[0]);
      operations.add(
          put.length == 1
              ? new DeleteRequest(KeyRange.single(key), false)
              : PutRequest.of(key, Bytes.utf8(put[1])));
    }
    var _ =
        world.done(
            world
                .kernel()
                .kv()
                .txn(Caller.LOCAL, new TxnRequest(List.of(), operations, List.of())));
  }

  private static List<String> lines() throws IOException {
    try (InputStream file = EtcdHashesTest.class.getResourceAsStream("etcd-hashes.txt")) {
      return new String(Objects.requireNonNull(file).readAllBytes(), UTF_8).lines().toList();
    }
  }
}
