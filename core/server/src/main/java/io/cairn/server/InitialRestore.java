// SPDX-License-Identifier: Apache-2.0
package io.cairn.server;

import io.cairn.environment.FileFailure;
import io.cairn.member.FirstState;
import io.cairn.member.InitialCluster;
import io.cairn.member.StartRefusal;
import io.cairn.operations.ToolException;
import io.cairn.operations.restore.OneTimeRestore;
import io.cairn.server.config.ClusterOptions;
import io.cairn.server.config.FirstStateOptions;
import io.cairn.server.config.ServerConfig;
import io.cairn.server.plugins.Choice;
import io.cairn.spi.archive.ObjectStore;
import io.cairn.spi.consensus.SharedLogPlugin;
import io.cairn.spi.storage.StorageException;
import java.io.IOException;
import java.util.Comparator;
import java.util.Optional;

/**
 * Connects {@code --initial-restore} to {@link OneTimeRestore}. The first of the initial members
 * restores a cluster of one, and the others join it.
 */
final class InitialRestore implements FirstState {
  private final MemberParts parts;
  private final OneTimeRestore restore;

  private InitialRestore(ServerConfig config, MemberParts parts, Optional<ObjectStore> archive) {
    FirstStateOptions options = config.get(FirstStateOptions.GIVEN).orElseThrow();
    InitialCluster cluster = config.get(ClusterOptions.ORIGIN);
    this.parts = parts;
    this.restore =
        new OneTimeRestore(
            new OneTimeRestore.Request(
                options.source(),
                options.arguments(),
                options.id(),
                cluster.self(),
                cluster.advertisedPeerUrls()),
            new OneTimeRestore.Place(
                config.dataDir(),
                cluster.token(),
                parts.backendStack().name(),
                parts.chosen(Choice.CONSENSUS).name()),
            options.source().equals(FirstStateOptions.ARCHIVE)
                ? Optional.of(archive.orElseThrow())
                : Optional.empty(),
            parts.log());
  }

  /**
   * Returns nothing without the options, and for all members but the one whose name sorts first.
   */
  static Optional<InitialRestore> of(
      ServerConfig config, MemberParts parts, Optional<ObjectStore> archive) {
    if (config.get(FirstStateOptions.GIVEN).isEmpty()) {
      return Optional.empty();
    }
    if (parts.chosen(Choice.CONSENSUS).plugin() instanceof SharedLogPlugin) {
      throw new StartRefusal(
          "--initial-restore does not work with a log in a database; restore with cairnutl");
    }
    return config.get(ClusterOptions.ORIGIN).initial().keySet().stream()
        .min(Comparator.naturalOrder())
        .filter(config.name()::equals)
        .map(_ -> new InitialRestore(config, parts, archive));
  }

  @Override
  public void restore() {
    ToolParts tool = ToolParts.of(parts.settings());
    try {
      restore.run(tool, new RestoredFounding(tool));
    } catch (IOException e) {
      throw new StartRefusal("--initial-restore has failed: " + FileFailure.describe(e), e);
    } catch (ToolException | StorageException | IllegalStateException e) {
      throw new StartRefusal("--initial-restore has failed: " + e.getMessage(), e);
    }
  }

  /** The source may be slow, so the start does not wait. */
  void expire() {
    parts.scheduler().lane("restore-receipt").execute(restore::expire);
  }
}
