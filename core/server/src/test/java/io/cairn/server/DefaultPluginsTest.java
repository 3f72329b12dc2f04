// SPDX-License-Identifier: Apache-2.0
package io.cairn.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.apigrpc.GrpcPlugin;
import io.cairn.backendlmdb.LmdbBackend;
import io.cairn.backendmemory.MemoryBackend;
import io.cairn.backendrocksdb.RocksDbBackend;
import io.cairn.consensusraft.runtime.RaftPlugin;
import io.cairn.distribution.Distribution;
import io.cairn.operations.ToolException;
import io.cairn.server.plugins.Choice;
import io.cairn.server.plugins.Plugins;
import io.cairn.spi.plugin.Plugin;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class DefaultPluginsTest {
  private record Listing(List<String> defaults) implements Distribution {
    @Override
    public Set<Plugin> plugins() {
      return Set.of(new LmdbBackend(), new RocksDbBackend());
    }
  }

  @ParameterizedTest
  @CsvSource({"lmdb rocksdb, lmdb", "raft absent memory lmdb, memory", "absent, rocksdb"})
  void firstNamedCandidateIsTheDefault(String named, String expected) {
    Distribution distribution = new Listing(List.of(named.split(" "))).with(new MemoryBackend());

    assertThat(listed(distribution).choose(Choice.BACKEND, "").name()).isEqualTo(expected);
  }

  @Test
  void misspeltDefaultFailsTheListingOfPlugins() {
    Plugins plugins =
        listed(
            new Listing(List.of("lmbd", "rocksdb")).with(new RaftPlugin()).with(new GrpcPlugin()));

    assertThatThrownBy(() -> new ToolParts(_ -> plugins, Map.of()).plugins(Optional.empty()))
        .hasMessageContaining("defaults() names [lmbd]");
  }

  @Test
  void missingKindOfPluginIsLeftToTheBuild() throws ToolException {
    Plugins plugins = listed(new Listing(List.of("rocksdb", "raft")));

    assertThat(new ToolParts(_ -> plugins, Map.of()).plugins(Optional.empty())).hasSize(2);
  }

  private static Plugins listed(Distribution distribution) {
    return Plugins.of(distribution.plugins()).withDefaults(distribution.defaults());
  }
}
