// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.backendrocksdb.RocksDbBackend;
import io.cairn.kernel.snapshot.KernelCluster;
import io.cairn.kernel.snapshot.TestMember;
import io.cairn.kernel.state.Tables;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageOptions;
import io.cairn.spi.store.Alarm;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.KeyRange;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class FullStoreTest {
  @TempDir Path directory;
  @TempDir Path natives;

  /** The engine would tolerate this little garbage. */
  @Test
  void compactionFreesEvenOneRecord() {
    StorageEngine engine =
        new RocksDbBackend().open(new StorageOptions(directory, Tables.ALL, 16 << 20, natives));
    try (KernelCluster cluster = new KernelCluster(engine, List.of())) {
      TestMember member = cluster.leader;
      Random random = new Random(1);
      for (int i = 0; i < 50; i++) {
        member.put("k" + i, new String(random.ints(40_000, '!', '~').toArray(), 0, 40_000), 0);
      }
      member.done(member.kernel.maintenance().defragment(Caller.LOCAL));
      long full = engine.size().inUseBytes();
      Alarm alarm = new Alarm(TestMember.LEADER, Alarm.Kind.NOSPACE);
      member.done(member.kernel.maintenance().alarm(Caller.LOCAL, Alarm.Action.ACTIVATE, alarm));

      member.delete(KeyRange.single(Bytes.utf8("k7")));
      member.compact(member.revision(), true);

      assertThat(engine.size().inUseBytes()).isLessThan(full - 30_000);
    }
  }
}
