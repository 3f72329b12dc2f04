// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.conformancetests.forwarding.ForwardingEngine;
import io.cairn.conformancetests.report.BrokenRule;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageSize;
import java.nio.file.Path;
import java.util.List;
import java.util.function.LongBinaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class SpaceProbeTest {
  private static final long MIB = 1 << 20;

  @TempDir Path directory;

  @AfterEach
  void waitAsUsual() {
    System.clearProperty(SpaceProbe.SECONDS);
  }

  @Test
  void engineThatDropsItsGarbageByItselfPassesAtOnce() {
    assertThat(probe((written, _) -> written % (32 * MIB))).matches("3\\d MiB.*");
  }

  @Test
  void largeButConstantSizePasses() {
    assertThat(probe((_, _) -> 1000 * MIB)).matches("25\\d MiB.*");
  }

  @Test
  void cleanerInTheBackgroundGetsTime() {
    assertThat(probe((written, idleBarriers) -> idleBarriers > 2 ? MIB : written))
        .matches("25\\d MiB.*");
  }

  @Test
  void sizeThatLevelsOffLatePasses() {
    System.setProperty(SpaceProbe.SECONDS, "0");

    assertThat(probe((written, _) -> Math.min(written, 250 * MIB))).matches("5\\d\\d MiB.*");
  }

  @Test
  void leakOfASixthFails() {
    System.setProperty(SpaceProbe.SECONDS, "0");

    assertThatThrownBy(() -> probe((written, _) -> written / 6))
        .isInstanceOf(BrokenRule.class)
        .hasMessageContainingAll("overwrites", "without reclaim");
  }

  private String probe(LongBinaryOperator allocated) {
    try (StorageEngine model =
        new ModelBackend().open(StorageSuite.options(directory, StorageSuite.TABLES))) {
      StorageEngine engine =
          new ForwardingEngine() {
            private long written;
            private long idleBarriers;

            @Override
            public StorageEngine delegate() {
              return model;
            }

            @Override
            public void commit(List<Mutation> batch) {
              model.commit(batch);
              idleBarriers = 0;
              batch.forEach(put -> written += ((Mutation.Put) put).value().length());
            }

            @Override
            public void barrier() {
              idleBarriers++;
            }

            @Override
            public void reclaim() {
              written = 0;
            }

            @Override
            public StorageSize size() {
              return new StorageSize(allocated.applyAsLong(written, idleBarriers), 0);
            }
          };
      return new SpaceProbe(engine, directory, SpaceProbe.Turnover.OVERWRITES)
          .requireThatSizeLevelsOff();
    }
  }
}
