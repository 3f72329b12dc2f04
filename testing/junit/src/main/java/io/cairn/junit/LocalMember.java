// SPDX-License-Identifier: Apache-2.0
package io.cairn.junit;

import io.cairn.kernel.Kernel;
import io.cairn.kernel.cluster.MemberIds;
import io.cairn.kernel.directory.Repairs;
import io.cairn.member.ConsensusSource;
import io.cairn.member.InitialCluster;
import io.cairn.member.MemberComponent;
import io.cairn.member.MemberRun;
import io.cairn.member.MemberSettings;
import io.cairn.member.Naming;
import io.cairn.member.StartResult;
import io.cairn.member.StorageSource;
import io.cairn.spi.consensus.Consensus;
import io.cairn.spi.consensus.ConsensusOptions;
import io.cairn.spi.environment.Disk;
import io.cairn.spi.environment.Scheduler;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Assembles a founder whose files and engines are in memory. */
final class LocalMember {
  private static final String TOKEN = "test";

  private LocalMember() {}

  static String name(int number) {
    return "member-" + number;
  }

  static long id(int number) {
    return MemberIds.ofInitialMember(peerUrls(number), TOKEN);
  }

  private static List<String> peerUrls(int number) {
    return List.of("http://" + name(number) + ":2380");
  }

  /** Returns the settings of member {@code number} of {@code count}. */
  static MemberSettings settings(int number, int count, MemberSettings.Log log) {
    Map<String, List<String>> founders = new TreeMap<>();
    IntStream.rangeClosed(1, count).forEach(each -> founders.put(name(each), peerUrls(each)));
    return new MemberSettings(
        new InitialCluster(name(number), founders, false, TOKEN, peerUrls(number)),
        log,
        MemberSettings.Start.ORDINARY,
        MemberSettings.Upkeep.NONE);
  }

  /** Returns a builder that lacks the settings, the network and the host. */
  static MemberComponent.Builder builder(
      Kernel.Environment environment,
      Disk disk,
      RestartableEngines engines,
      Function<ConsensusOptions, Consensus> consensus,
      MemberPlugins plugins) {
    return MemberComponent.builder()
        .environment(environment)
        .volume(() -> disk)
        .repairs(new Repairs(disk, environment.time(), environment.log(), 0))
        .naming(Naming.LITERAL)
        .storage(new StorageSource("memory", true, engines::open))
        .consensus(new ConsensusSource(consensus, _ -> true, Optional.empty()))
        .access(plugins.access());
  }

  /**
   * Starts a member. Its kernel is open on return, because a founder on a {@link LocalNetwork}
   * waits for nothing before that. The future completes when the start has ended.
   */
  static CompletableFuture<Void> start(MemberRun member, Scheduler scheduler) {
    return member
        .start(Optional.empty(), scheduler.lane("start")::execute, new CompletableFuture<>())
        .thenAccept(result -> {
          if (result instanceof StartResult.Refused refused) {
            throw new IllegalStateException(refused.message(), refused.cause());
          }
        });
  }
}
