// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import com.google.protobuf.ByteString;
import io.cairn.apiprotos.etcdserverpb.LeaseLeasesRequest;
import io.cairn.apiprotos.etcdserverpb.LeaseStatus;
import io.cairn.apiprotos.etcdserverpb.PutRequest;
import io.cairn.apiprotos.etcdserverpb.PutResponse;
import io.cairn.endtoend.Cairnutl;
import io.cairn.endtoend.Etcdctl;
import io.cairn.endtoend.Eventually;
import io.cairn.endtoend.ServerProcess;
import io.cairn.endtoend.archive.SeaweedFs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A cluster under load is killed and restored from its archive in S3. The properties {@code
 * cairn.archive.keys} and {@code cairn.archive.loss.millis} set the size and the accepted loss.
 */
@Tag("soak")
final class ArchiveIT {
  private static final int KEYS = Integer.getInteger("cairn.archive.keys", 3_000);

  /** The default allows for a machine that is busy with other tests. */
  private static final long LOSS_MILLIS_MAX = Long.getLong("cairn.archive.loss.millis", 20_000);

  private static final int IN_FLIGHT = 200;
  private static final List<String> BACKENDS = List.of("rocksdb", "lmdb", "sqlite");

  @TempDir Path folder;

  /** The time at which each revision was acknowledged. */
  private final NavigableMap<Long, Long> acknowledgedNanos = new ConcurrentSkipListMap<>();

  /** The flags that name the archive. */
  private final List<String> archive = new ArrayList<>();

  @Test
  void killedClusterIsRestoredExactly() throws Exception {
    assumeThat(Cluster.kind()).isEqualTo(ServerProcess.Kind.CAIRN);
    try (SeaweedFs s3 = new SeaweedFs(Files.createDirectory(folder.resolve("s3")))) {
      archive.addAll(s3.tlsFlags());
      archive.add("--archive-url=" + SeaweedFs.BUCKET + "cluster");
      archive.add("--archive-key-file=" + Files.writeString(folder.resolve("key"), "5".repeat(64)));
      s3.awaitReady();
      killAndRestore();
    }
  }

  private void killAndRestore() throws Exception {
    try (Cluster cluster =
        Cluster.start("archive", BACKENDS.size(), folder, archive.toArray(String[]::new))) {
      ClusterMember first = cluster.members().getFirst();
      first.client().grant(7, 3600);
      Eventually.holds(
          "the archive has a base",
          Duration.ofMinutes(2),
          () ->
              cluster.members().stream()
                  .anyMatch(member -> member.process().log().contains("uploaded a base")));
      Etcdctl etcdctl = new Etcdctl(first.endpoint());
      addUsers(etcdctl);
      String access = describeAccess(first);
      write(first, KEYS / 2);
      ClusterMember former = cluster.leader();
      former.stop();
      former.start();
      killUnderLoad(cluster);

      String verified = String.join("\n", Cairnutl.run(tool("verify", "-w", "fields")).ok());
      long revision = number(verified, "Hash revision");
      Map.Entry<Long, Long> firstLost = acknowledgedNanos.higherEntry(revision);
      long lostMillis =
          firstLost == null
              ? 0
              : (acknowledgedNanos.lastEntry().getValue() - firstLost.getValue()) / 1_000_000;
      System.out.printf(
          "the archive lacks %d of %d acknowledged writes, those of the last %d ms%n",
          acknowledgedNanos.tailMap(revision, false).size(), acknowledgedNanos.size(), lostMillis);
      assertThat(lostMillis)
          .as("milliseconds of acknowledged writes that are lost")
          .isLessThanOrEqualTo(LOSS_MILLIS_MAX);

      // The original members report their hash at that revision, and resume archiving.
      cluster.start();
      cluster.awaitAgreement();
      assertThat(hash(first, revision)).isEqualTo(number(verified, "Hash"));
      cluster.members().forEach(ClusterMember::kill);

      for (int i = 0; i < BACKENDS.size(); i++) {
        restore(cluster, cluster.members().get(i), BACKENDS.get(i), revision);
      }
      cluster.start();
      for (ClusterMember member : cluster.members()) {
        assertThat(member.status().getHeader().getRevision()).isEqualTo(revision);
        assertThat(hash(member, revision)).as("at %s", member).isEqualTo(number(verified, "Hash"));
        assertThat(
                member
                    .client()
                    .lease()
                    .leaseLeases(LeaseLeasesRequest.getDefaultInstance())
                    .getLeasesList())
            .extracting(LeaseStatus::getID)
            .containsExactly(7L);
        assertThat(describeAccess(member)).isEqualTo(access).contains("Roles: seller", "/shop/");
      }
      var _ = etcdctl.ok("auth", "enable");
      assertThat(etcdctl.ok("--dial-timeout=20s", "--user=shop:secret", "put", "/shop/a", "1"))
          .isEqualTo("OK\n");
    }
  }

  private static void addUsers(Etcdctl etcdctl) throws Exception {
    var _ = etcdctl.ok("user", "add", "root:secret");
    var _ = etcdctl.ok("user", "add", "shop:secret");
    var _ = etcdctl.ok("role", "add", "seller");
    var _ = etcdctl.ok("role", "grant-permission", "seller", "readwrite", "--prefix", "/shop/");
    var _ = etcdctl.ok("user", "grant-role", "shop", "seller");
  }

  private static String describeAccess(ClusterMember member) throws Exception {
    Etcdctl etcdctl = new Etcdctl(member.endpoint());
    return etcdctl.ok("user", "get", "shop") + etcdctl.ok("role", "get", "seller");
  }

  /** Kills the leader first, so that the archiver cannot catch up after the last write. */
  private void killUnderLoad(Cluster cluster) throws Exception {
    ClusterMember leader = cluster.leader();
    var load =
        new FutureTask<Boolean>(() -> {
          write(leader, Integer.MAX_VALUE);
          return true;
        });
    Thread.ofPlatform().daemon().start(load);
    Eventually.holds(
        "all keys", Duration.ofMinutes(5), () -> load.isDone() || acknowledgedNanos.size() >= KEYS);
    assertThat(load).as("the load before the kill").isNotDone();
    leader.kill();
    cluster.without(leader).forEach(ClusterMember::kill);
    assertThat(load).failsWithin(Cluster.PATIENCE).withThrowableOfType(ExecutionException.class);
  }

  private void write(ClusterMember through, int keys) throws Exception {
    Deque<Future<PutResponse>> pending = new ArrayDeque<>();
    int first = acknowledgedNanos.size();
    for (int i = 0; i < keys || !pending.isEmpty(); i++) {
      if (i < keys) {
        pending.add(
            through
                .client()
                .kvFuture()
                .put(
                    PutRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8("key-" + (first + i)))
                        .setValue(ByteString.copyFromUtf8("v".repeat(256)))
                        .setLease(i % 100 == 0 ? 7 : 0)
                        .build()));
      }
      if (i >= keys || pending.size() == IN_FLIGHT) {
        acknowledgedNanos.put(pending.remove().get().getHeader().getRevision(), System.nanoTime());
      }
    }
  }

  private static long hash(ClusterMember member, long revision) {
    return Integer.toUnsignedLong(member.client().hash(revision).getHash());
  }

  private static long number(String fields, String name) {
    Matcher field = Pattern.compile("\"" + name + "\" : (\\d+)").matcher(fields);
    assertThat(field.find()).as(fields).isTrue();
    return Long.parseLong(field.group(1));
  }

  private void restore(Cluster cluster, ClusterMember member, String backend, long revision)
      throws Exception {
    member.wipe();
    member.flags("--backend", backend);
    member.restore(
        cluster.members(),
        tool("restore", "--to-revision=" + revision, "--bump-revision=0", "--backend=" + backend));
  }

  private List<String> tool(String... arguments) {
    return Stream.of(List.of("archive"), List.of(arguments), archive)
        .flatMap(List::stream)
        .toList();
  }
}
