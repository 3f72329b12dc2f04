// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import com.google.common.collect.Lists;
import io.cairn.conformancetests.forwarding.ForwardingEngine;
import io.cairn.conformancetests.report.Examination;
import io.cairn.conformancetests.report.Outcome;
import io.cairn.conformancetests.report.Report;
import io.cairn.spi.plugin.PluginDescriptor;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.StorageBackend;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageOptions;
import io.cairn.spi.store.Bytes;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The reports of the storage kit point at the cause. */
final class LengthProbeTest {
  @Test
  @Tag("slow")
  void lengthsOfSixteenBitsAreNotBlamedOnTheUseOfSpace() {
    Report report = new Examination(StorageRules.CATALOGUE, "short lengths").run(Suite.class);

    assertThat(report.resultsWith(Outcome.FAILED))
        .as(report::toText)
        .extracting(result -> result.rule().id())
        .containsExactly(StorageRules.S6);
    assertThat(report.toText()).contains("32768 bytes, but not one of 65536");
  }

  @Test
  void binaryKeysAreShownWithEscapes(@TempDir Path directory) {
    Bytes binary = StorageSuite.bytes('k', 0xff, 0);
    try (StorageEngine engine =
        new ModelBackend().open(StorageSuite.options(directory, StorageSuite.TABLES))) {
      StorageSuite.commit(engine, new Mutation.Put(StorageSuite.ANY, binary, binary));

      assertThat(StorageSuite.content(engine, StorageSuite.ANY))
          .containsExactly(entry("k\\xff\\x00", "k\\xff\\x00"));
    }
  }

  /** This suite is meant to fail, so only the enclosing test runs it. */
  static final class Suite extends StorageResourceRules {
    @Override
    protected StorageFixture fixture() {
      return () -> new ShortLengths(new ModelBackend());
    }
  }

  private record ShortLengths(StorageBackend model) implements StorageBackend {
    @Override
    public PluginDescriptor descriptor() {
      return model.descriptor();
    }

    @Override
    public StorageEngine open(StorageOptions options) {
      StorageEngine engine = model.open(options);
      return new ForwardingEngine() {
        @Override
        public StorageEngine delegate() {
          return engine;
        }

        @Override
        public void commit(List<Mutation> batch) {
          engine.commit(Lists.transform(batch, ShortLengths::cut));
        }
      };
    }

    private static Mutation cut(Mutation mutation) {
      return mutation instanceof Mutation.Put(var table, var key, var value)
          ? new Mutation.Put(table, key, value.slice(0, value.length() & 0xffff))
          : mutation;
    }
  }
}
