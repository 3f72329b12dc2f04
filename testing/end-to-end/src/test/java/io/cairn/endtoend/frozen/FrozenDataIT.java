// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.frozen;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.consensuspostgres.jdbc.PostgresServer;
import io.cairn.endtoend.Concurrent;
import io.cairn.endtoend.Eventually;
import io.cairn.endtoend.GrpcClient;
import io.cairn.endtoend.ServerProcess;
import io.cairn.environment.Release;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** This build shows the stores of each release as that release did, and goes on writing to them. */
@Concurrent
final class FrozenDataIT {
  @TempDir Path directory;

  /** The first and the last release, or all with {@code -Dcairn.exhaustive=true}. */
  static List<FrozenRelease> releases() throws IOException {
    List<FrozenRelease> all = FrozenRelease.listAll();
    var ends = List.of(new FrozenRelease("R3"), new FrozenRelease(Release.previous().name()));
    return Boolean.getBoolean("cairn.exhaustive") ? all : ends;
  }

  static List<FrozenRelease> releasesThatRaise() throws IOException {
    return FrozenRelease.listAll().stream()
        .filter(each -> Files.exists(each.report("raised")))
        .toList();
  }

  @Test
  void previousReleaseIsFrozen() throws IOException {
    assertThat(releasesThatRaise()).contains(new FrozenRelease(Release.previous().name()));
  }

  @Test
  @Tag("soak")
  void directoriesWithoutAPeerKeyAgreeOnOne() throws Exception {
    try (Site site = new Site(ServerProcess.launcher(), directory)) {
      new FrozenRelease("R8").unpack("raft", site);
      assertThat(site.peerKeys()).containsOnly("");

      site.start(List.of(), 2, 3);
      site.start(List.of(), 1);

      assertWritable(site);
      Eventually.holds(
          "one key for all members", Site.PATIENCE, () -> Set.copyOf(site.peerKeys()).size() == 1);
      assertThat(site.peerKeys()).doesNotContain("");
    }
  }

  @ParameterizedTest
  @MethodSource("releasesThatRaise")
  void raisedStoreGoesOn(FrozenRelease release) throws Exception {
    try (Site site = new Site(ServerProcess.launcher(), directory)) {
      assertThat(release.openRaised(site)).isEqualTo(Files.readAllLines(release.report("raised")));

      assertWritable(site);
    }
  }

  @ParameterizedTest
  @MethodSource("releases")
  void killedClusterRecoversAndContinuesItsArchive(FrozenRelease release) throws Exception {
    try (Site site = new Site(ServerProcess.launcher(), directory)) {
      assertThat(release.openCluster(site)).isEqualTo(Files.readAllLines(release.report("raft")));

      site.awaitArchived(assertWritable(site));
    }
  }

  @ParameterizedTest
  @MethodSource("releases")
  void archiveIsRestored(FrozenRelease release) throws Exception {
    try (Site site = new Site(ServerProcess.launcher(), directory)) {
      assertThat(release.openArchive(site))
          .isEqualTo(Files.readAllLines(release.report("archive")));

      assertWritable(site);
    }
  }

  @ParameterizedTest
  @MethodSource("releases")
  @Tag("soak")
  void schemaServesMembersWithAndWithoutADirectory(FrozenRelease release) throws Exception {
    try (PostgresServer database = PostgresServer.start();
        Site site = new Site(ServerProcess.launcher(), directory)) {
      assertThat(release.openSchema(site, database))
          .isEqualTo(Files.readAllLines(release.report("postgres")));

      assertWritable(site);
    }
  }

  /** Writes as a user whose password, role and lease are frozen, and returns the revision. */
  private static long assertWritable(Site site) {
    GrpcClient app = site.client(1).login("app", Workload.PASSWORD);
    long before = site.revision();

    long revision = Workload.put(app, "app/new", Workload.LEASE);

    assertThat(revision).isEqualTo(before + 1);
    assertThatThrownBy(() -> Workload.put(app, "other", 0))
        .hasMessageContaining("permission denied");
    return revision;
  }
}
