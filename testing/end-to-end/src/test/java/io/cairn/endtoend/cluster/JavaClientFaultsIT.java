// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.client.CairnClient;
import io.cairn.client.ClientBuilder;
import io.cairn.client.Keys;
import io.cairn.client.Lock;
import io.cairn.client.Watch;
import io.cairn.endtoend.Eventually;
import io.cairn.spi.store.AuthRequest;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.MaintenanceService;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The Java API keeps its promises while members fail, tokens expire and history is compacted.
 * {@code -Dcairn.server=etcd} runs the same against etcd.
 */
@Tag("soak")
final class JavaClientFaultsIT {
  @TempDir Path folder;

  /** The clients that know all members. */
  private final List<CairnClient> roaming = new ArrayList<>();

  /** For each member, a client that knows no other. */
  private final Map<ClusterMember, CairnClient> bound = new LinkedHashMap<>();

  @Test
  void outcomesMirrorsAndLocksStayTrue() throws Exception {
    run(1);
  }

  @Test
  void outcomesMirrorsAndLocksStayTrueForLong() throws Exception {
    run(8);
  }

  @Test
  void quietWatchLeavesItsMemberSoonAfterACompaction() throws Exception {
    try (Cluster cluster = Cluster.start("quiet-watch", 3, folder);
        CairnClient cairn = builder(String.join(",", cluster.endpoints())).connect()) {
      long used = status(cairn).header().memberId();
      ClusterMember cut =
          cluster.members().stream().filter(member -> member.id() == used).findAny().orElseThrow();
      CompletableFuture<Long> seen = new CompletableFuture<>();
      Watch watch = cairn.watch(Keys.key("quiet"), change -> seen.complete(change.revision()));
      cairn.put("other", "1");
      cairn.compact(cairn.put("other", "2"));
      // Without a write since its creation, this watcher makes the member drop progress requests.
      cairn.watch(Keys.key("new"), _ -> {});

      cutOff(cluster, cut);
      Eventually.find(
          "another member",
          Cluster.PATIENCE,
          () -> Optional.of(status(cairn).header().memberId()).filter(id -> id != used));
      long revision = cairn.put("quiet", "v");

      watch.sync();
      assertThat(seen).isCompletedWithValue(revision);
    }
  }

  private void run(int rounds) throws Exception {
    Path key = Files.writeString(folder.resolve("jwt"), "k".repeat(64));
    try (Cluster cluster =
        Cluster.start(
            "java-client",
            3,
            folder,
            "--bcrypt-cost=4",
            "--auth-token=jwt,sign-method=HS256,ttl=4s,priv-key=" + key)) {
      for (ClusterMember member : cluster.members()) {
        roaming.add(connect(String.join(",", cluster.endpoints())));
        bound.put(member, connect(member.endpoint()));
      }
      for (AuthRequest request :
          List.of(
              new AuthRequest.UserAdd("root", "secret", false),
              new AuthRequest.RoleAdd("root"),
              new AuthRequest.UserGrantRole("root", "root"),
              new AuthRequest.Enable())) {
        roaming
            .getFirst()
            .store()
            .auth()
            .execute(Caller.LOCAL, request)
            .toCompletableFuture()
            .join();
      }
      try (ClientWorkload workload = new ClientWorkload(all())) {
        for (int round = 0; round < rounds; round++) {
          injectFaults(cluster, workload);
        }
        workload.stopAndVerify();
      }
    } finally {
      all().forEach(CairnClient::close);
    }
  }

  private void injectFaults(Cluster cluster, ClientWorkload workload) throws Exception {
    Lock lasting = roaming.getLast().lock("lock-lasting", Duration.ofSeconds(20));

    ClusterMember paused = leader();
    during(paused, paused::pause, paused::resume, workload);
    ClusterMember cut = leader();
    during(cut, () -> cutOff(cluster, cut), cluster.links()::heal, workload);
    ClusterMember killed = leader();
    during(killed, killed::kill, killed::start, workload);
    for (ClusterMember member : cluster.members()) {
      member.stop();
      member.start();
      workload.awaitProgress(all());
    }

    assertThat(lasting.isHeld()).as("a lock whose holder could fail over").isTrue();
    lasting.close();
  }

  /** The fault lasts until a lock has passed from the victim's client to another. */
  private void during(
      ClusterMember victim,
      ClientWorkload.Step fault,
      ClientWorkload.Step repair,
      ClientWorkload workload)
      throws Exception {
    Lock stranded =
        Objects.requireNonNull(bound.get(victim)).lock("lock-stranded", ClientWorkload.TTL);
    CompletableFuture<Void> told = stranded.lost();
    var wasToldFirst =
        roaming
            .getFirst()
            .async()
            .call(client -> {
              try (var _ = client.lock("lock-stranded", ClientWorkload.TTL)) {
                return told.isDone();
              }
            });
    fault.run();
    assertThat(wasToldFirst).succeedsWithin(Cluster.PATIENCE).isEqualTo(true);
    workload.awaitProgress(roaming);
    repair.run();
    workload.awaitProgress(all());
  }

  private ClusterMember leader() throws Exception {
    return Eventually.find(
        "a leader",
        Cluster.PATIENCE,
        () ->
            bound.entrySet().stream()
                .filter(each -> {
                  var status = status(each.getValue());
                  return status.leader() == status.header().memberId();
                })
                .map(Map.Entry::getKey)
                .findFirst());
  }

  private List<CairnClient> all() {
    return Stream.concat(roaming.stream(), bound.values().stream()).toList();
  }

  private static void cutOff(Cluster cluster, ClusterMember member) {
    List<String> others = cluster.without(member).stream().map(ClusterMember::name).toList();
    cluster.links().between(List.of(member.name()), others, new Link.Rule.Silent());
  }

  private static MaintenanceService.Status status(CairnClient client) {
    return client.store().maintenance().status(Caller.LOCAL).toCompletableFuture().join();
  }

  private static CairnClient connect(String endpoints) {
    return builder(endpoints).password("root", "secret").timeout(Duration.ofSeconds(5)).connect();
  }

  private static ClientBuilder builder(String endpoints) {
    return CairnClient.builder()
        .endpoints(endpoints)
        .timeout(Cluster.PATIENCE)
        .connectTimeout(Cluster.PATIENCE);
  }
}
