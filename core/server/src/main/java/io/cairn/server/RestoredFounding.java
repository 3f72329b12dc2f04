// SPDX-License-Identifier: Apache-2.0
package io.cairn.server;

import io.cairn.distribution.config.ConfigException;
import io.cairn.environment.FileFailure;
import io.cairn.kernel.cluster.MemberIds;
import io.cairn.kernel.directory.MemberIdentity;
import io.cairn.member.Bootstrap;
import io.cairn.member.InitialCluster;
import io.cairn.member.StartRefusal;
import io.cairn.operations.ClusterFounding;
import io.cairn.operations.OfflineLog;
import io.cairn.operations.ToolException;
import io.cairn.server.config.ClusterOptions;
import io.cairn.server.config.Configuration;
import io.cairn.server.config.ServerConfig;
import io.cairn.server.discovery.FounderDiscovery;
import io.cairn.server.plugins.Choice;
import io.cairn.server.plugins.PluginException;
import io.cairn.server.plugins.Plugins;
import io.cairn.spi.consensus.AppliedPoint;
import io.cairn.spi.consensus.ConsensusException;
import io.cairn.spi.consensus.ConsensusOptions;
import io.cairn.spi.consensus.ConsensusPlugin;
import io.cairn.spi.environment.Disk;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.plugin.PluginContext;
import io.cairn.spi.store.Member;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Creates a cluster from a backup. The options and the initial log are the same as when the server
 * creates an empty cluster.
 */
public final class RestoredFounding implements ClusterFounding {
  private final ToolParts parts;
  private final String consensus;
  private final Optional<Path> pluginsDir;

  public RestoredFounding(ToolParts parts) {
    this(parts, "", Optional.empty());
  }

  private RestoredFounding(ToolParts parts, String consensus, Optional<Path> pluginsDir) {
    this.parts = parts;
    this.consensus = consensus;
    this.pluginsDir = pluginsDir;
  }

  @Override
  public ClusterFounding withConsensus(String name, Optional<Path> directory) throws ToolException {
    // A mistyped name must fail before the backup is read.
    var _ = engine(parts.configure(List.of(), directory), name);
    return new RestoredFounding(parts, name, directory);
  }

  private static ConsensusPlugin engine(Configuration settings, String name) throws ToolException {
    try {
      return (ConsensusPlugin) settings.plugins().choose(Choice.CONSENSUS, name).plugin();
    } catch (PluginException e) {
      throw new ToolException(e.getMessage(), e);
    }
  }

  @Override
  public Founders decide(Origin origin) throws ToolException {
    try {
      // Plugins are left out, because their checks demand options that only a server needs.
      ServerConfig config =
          Configuration.read(
                  List.of(
                      "--name=" + origin.name(),
                      "--initial-cluster=" + origin.cluster(),
                      "--initial-cluster-token=" + origin.token(),
                      "--initial-advertise-peer-urls=" + origin.advertisedPeerUrls()),
                  Map.of(),
                  _ -> Plugins.of(List.of()))
              .resolve();
      InitialCluster parsed = config.get(ClusterOptions.ORIGIN);
      long self = Bootstrap.founderId(parsed, FounderDiscovery.DNS);
      List<Member> members =
          parsed.initial().entrySet().stream()
              .map(member -> member(member.getKey(), member.getValue(), parsed.token()))
              .toList();
      return new Founders(self, members);
    } catch (ConfigException | StartRefusal e) {
      throw new ToolException(e.getMessage(), e);
    }
  }

  private static Member member(String name, List<String> peerUrls, String token) {
    return new Member(MemberIds.ofInitialMember(peerUrls, token), name, peerUrls, List.of(), false);
  }

  @Override
  public void checkPlace(String option, Path directory, EventLog log) throws ToolException {
    try {
      parts.findContainer().ifPresent(image -> image.checkRestore(option, directory, log));
    } catch (StartRefusal e) {
      throw new ToolException(e.getMessage(), e);
    }
  }

  @Override
  public void placeLog(Path dataDir, Disk disk, Path directory) throws ToolException {
    try {
      new FileVolume(dataDir, disk, Optional.of(directory)).prepareLog();
    } catch (IOException e) {
      throw new ToolException(
          "cannot use --wal-dir=" + directory + ": " + FileFailure.describe(e), e);
    } catch (StartRefusal e) {
      throw new ToolException(e.getMessage(), e);
    }
  }

  @Override
  public void beginLog(Disk disk, MemberIdentity self, AppliedPoint point, EventLog log)
      throws ToolException {
    ConsensusOptions options = OfflineLog.optionsOf(self);
    Configuration settings = parts.configure(List.of(), pluginsDir);
    try {
      engine(settings, consensus).beginLog(PluginContext.of(settings, disk, log), options, point);
    } catch (ConsensusException | IllegalStateException e) {
      throw new ToolException(e.getMessage(), e);
    }
  }
}
