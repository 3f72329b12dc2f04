// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.frozen;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.apiprotos.etcdserverpb.MemberAddRequest;
import io.cairn.apiprotos.etcdserverpb.MemberPromoteRequest;
import io.cairn.apiprotos.etcdserverpb.MemberRemoveRequest;
import io.cairn.consensuspostgres.jdbc.PostgresServer;
import io.cairn.endtoend.Eventually;
import io.cairn.endtoend.GrpcClient;
import io.cairn.endtoend.ServerProcess;
import io.cairn.environment.Release;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Freezes the data of this build as a {@link FrozenRelease}. It is a step of a release, and runs
 * only if it is named. {@code -Dcairn.freeze.name} and {@code -Dcairn.freeze.launcher} select
 * another build.
 */
final class FreezeRelease {
  /** A log of this size makes the leader store a snapshot in the schema. */
  private static final int SNAPSHOT_MEGABYTES = 17;

  private final FrozenRelease release =
      new FrozenRelease(System.getProperty("cairn.freeze.name", Release.current().name()));
  private final Path launcher =
      Path.of(System.getProperty("cairn.freeze.launcher", ServerProcess.launcher().toString()));

  @TempDir Path directory;

  @Test
  void freeze() throws Exception {
    Files.createDirectory(release.directory()); // Fails if the release is frozen already.
    freezeCluster();
    freezeRaised();
    freezeSchema();
  }

  private void freezeCluster() throws Exception {
    Site written = site("raft");
    long archived;
    long last;
    try (written) {
      written.start(written.archiveFlags(), 1, 2);
      Workload.addAccounts(written.client(1));
      GrpcClient root = written.root(1);
      Workload.addBeginning(root);
      addAndRemoveLearner(root);
      var promotion = MemberPromoteRequest.newBuilder().setID(addLearner(root, 3)).build();
      List<String> joining = new ArrayList<>(written.archiveFlags());
      joining.add("--initial-cluster-state=existing");
      written.start(joining, 3);
      retry(() -> root.cluster().memberPromote(promotion));
      archived = Workload.addHistory(root);
      written.awaitArchived(archived);
      last = Workload.addTail(root);
    }
    release.pack("raft", written, "m1", "m2", "m3");
    release.pack("archive", written, "archive");

    try (Site site = site("raft-opened")) {
      Files.write(release.report("raft"), release.openCluster(site));
      assertThat(site.revision()).isEqualTo(last);
    }
    try (Site site = site("archive-opened")) {
      Files.write(release.report("archive"), release.openArchive(site));
      assertThat(site.revision()).isBetween(archived, last);
    }
  }

  /** The restore and the takeover each raise the revision. */
  private void freezeRaised() throws Exception {
    Site restored = site("raised");
    try (restored) {
      release.unpack("archive", restored);
      restored.restore(1);
      restored.start(List.of(), 1);
      Workload.put(restored.root(1), "app/restored", Workload.LEASE);
      addLearner(restored.root(1), 2);
    }
    long last;
    try (Site forced = site("raised")) {
      forced.start(List.of("--force-new-cluster"), 1);
      last = Workload.addTail(forced.root(1));
    }
    release.pack("raised", restored, "m1");

    try (Site site = site("raised-opened")) {
      Files.write(release.report("raised"), release.openRaised(site));
      assertThat(site.revision()).isEqualTo(last);
    }
  }

  private void freezeSchema() throws Exception {
    Site written = site("postgres");
    long last;
    try (PostgresServer database = PostgresServer.start()) {
      try (written) {
        written.start(Site.postgresFlags(database), 1);
        written.start(Site.postgresFlags(database), 2);
        Workload.addAccounts(written.client(1));
        GrpcClient root = written.root(1);
        addAndRemoveLearner(root);
        Workload.addBeginning(root);
        for (int i = 0; i < SNAPSHOT_MEGABYTES; i++) {
          Workload.addBallast(root);
        }
        String hasSnapshot = "SELECT snapshot_index > 0 FROM cairn.head";
        Eventually.holds(
            "a snapshot", Site.PATIENCE, () -> database.query(hasSnapshot).equals("t"));
        Workload.addHistory(root);
        last = Workload.addTail(root);
      }
      Files.writeString(
          written.directory().resolve(FrozenRelease.DUMP), database.dump("cairn", "--no-owner"));
    }
    release.pack("postgres", written, FrozenRelease.DUMP, "m1");

    try (PostgresServer database = PostgresServer.start();
        Site site = site("postgres-opened")) {
      Files.write(release.report("postgres"), release.openSchema(site, database));
      assertThat(site.revision()).isEqualTo(last);
    }
  }

  private Site site(String name) throws Exception {
    return new Site(launcher, directory.resolve(name));
  }

  private static void addAndRemoveLearner(GrpcClient root) throws Exception {
    var removal = MemberRemoveRequest.newBuilder().setID(addLearner(root, 4)).build();
    retry(() -> root.cluster().memberRemove(removal));
  }

  private static long addLearner(GrpcClient root, int number) throws Exception {
    var request =
        MemberAddRequest.newBuilder().addPeerURLs(Site.peerUrl(number)).setIsLearner(true).build();
    return retry(() -> root.cluster().memberAdd(request)).getMember().getID();
  }

  /** A cluster refuses a change of its members until it has been healthy for some time. */
  private static <T> T retry(Callable<T> change) throws Exception {
    return Eventually.find(
        "a change of the members", Site.PATIENCE, () -> Optional.of(change.call()));
  }
}
