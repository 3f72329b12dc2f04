// SPDX-License-Identifier: Apache-2.0
package io.cairn.archive.archiver;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.archive.replay.ArchiveReader;
import io.cairn.archive.replay.ArchivedState;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyRange;
import java.io.IOException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("soak")
final class RestoreMemoryTest {
  @AutoClose private final ArchivingMember member = new ArchivingMember(1);

  @Test
  void indexDoesNotHoldWhatTheStoreHasCompacted() throws IOException {
    member.objectBytes = 2 << 20;
    member.start().settle();
    for (int round = 0; round < 40; round++) {
      for (int i = 0; i < 100; i++) {
        member.put("/queue/" + round + "/" + i + "k".repeat(1100), "");
      }
      member.delete(KeyRange.prefix(Bytes.utf8("/queue/")));
      member.put("/last", "v");
      member.settle();
      member.compact(member.revision());
    }
    member.settle();

    ArchiveReader reader = member.reader();
    try (ArchivedState state = reader.open(reader.atRevision(member.revision()))) {
      // The history has 4,000 keys, each with a page of 4 kB.
      assertThat(state.indexBytes()).isLessThan(4 << 20);
    }
    member.assertRestores(reader, member.revision());
  }
}
