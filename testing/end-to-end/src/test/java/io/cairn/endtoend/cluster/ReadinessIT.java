// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.cairn.apiprotos.etcdserverpb.AlarmRequest;
import io.cairn.apiprotos.etcdserverpb.AlarmType;
import io.cairn.apiprotos.etcdserverpb.PutRequest;
import io.cairn.apiprotos.etcdserverpb.RangeRequest;
import io.cairn.endtoend.Eventually;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * If {@code /readyz} succeeds on a member, a load balancer can safely send requests to that member.
 */
@Tag("soak")
final class ReadinessIT {
  private static final Duration PROBE_MAX = Duration.ofSeconds(1);
  private static final long REQUEST_MILLIS_MAX = 7_000;
  private static final long PAUSE_MILLIS = 50;
  private static final int WRITES_MISSED = 4_000;

  @TempDir Path folder;

  private final HttpClient http =
      HttpClient.newBuilder()
          .version(HttpClient.Version.HTTP_1_1)
          .connectTimeout(PROBE_MAX)
          .build();

  /**
   * A sequence counter that is odd while a fault is being injected or healed. Any change of the
   * counter invalidates earlier readiness checks.
   */
  private final AtomicInteger faults = new AtomicInteger();

  private final AtomicInteger uses = new AtomicInteger();
  private final Queue<String> failures = new ConcurrentLinkedQueue<>();

  /** Members that are starved of CPU time hold elections even without an injected fault. */
  private final Queue<String> elections = new ConcurrentLinkedQueue<>();

  private volatile boolean ended;

  @Test
  void readyMembersServeThroughEveryFault() throws Exception {
    try (Cluster cluster = Cluster.start("ready", 3, folder)) {
      List<Thread> balancers = new ArrayList<>();
      cluster
          .members()
          .forEach(member -> balancers.add(Thread.ofVirtual().start(() -> balance(member))));
      serves(cluster.members());

      ClusterMember leader = cluster.leader();
      during(leader::pause);
      serves(cluster.without(leader));
      during(leader::resume);
      serves(cluster.members());

      ClusterMember late = cluster.follower();
      List<String> others = cluster.without(late).stream().map(ClusterMember::name).toList();
      during(() -> cluster.links().between(List.of(late.name()), others, new Link.Rule.Broken()));
      Eventually.holds("a cut-off member is not ready", Cluster.PATIENCE, () -> !isReady(late));
      Cluster.fill(cluster.leader(), WRITES_MISSED); // More than the log keeps: it gets the state.
      during(cluster.links()::heal);
      serves(cluster.members());

      during(() -> {
        alarm(cluster, AlarmRequest.AlarmAction.ACTIVATE);
        // The members learn of the alarm at different times.
        for (ClusterMember member : cluster.members()) {
          Eventually.holds(
              member + " with a corrupt cluster is not ready",
              Cluster.PATIENCE,
              () -> !isReady(member));
        }
      });
      during(() -> alarm(cluster, AlarmRequest.AlarmAction.DEACTIVATE));
      serves(cluster.members());

      ended = true;
      Eventually.end(balancers, Cluster.PATIENCE);
      System.out.printf("%d requests to members that were ready%n", uses.get());
      assertThat(failures).isEmpty();
      assertThat(elections).hasSizeLessThan(6);
      assertThat(uses).hasValueGreaterThan(20);
    } finally {
      ended = true;
    }
  }

  private interface Change {
    void make() throws Exception;
  }

  private void during(Change change) throws Exception {
    faults.incrementAndGet();
    change.make();
    faults.incrementAndGet();
  }

  private static void alarm(Cluster cluster, AlarmRequest.AlarmAction action) throws Exception {
    var _ =
        cluster
            .leader()
            .client()
            .maintenance()
            .alarm(AlarmRequest.newBuilder().setAction(action).setAlarm(AlarmType.CORRUPT).build());
  }

  /** Waits until all of {@code members} are ready. */
  private void serves(List<ClusterMember> members) throws Exception {
    for (ClusterMember member : members) {
      Eventually.holds(member + " is ready", Cluster.PATIENCE, () -> isReady(member));
    }
  }

  private boolean isReady(ClusterMember member) throws InterruptedException {
    try {
      return http.send(
                  HttpRequest.newBuilder(URI.create(member.endpoint() + "/readyz"))
                      .timeout(PROBE_MAX)
                      .build(),
                  BodyHandlers.discarding())
              .statusCode()
          == 200;
    } catch (IOException e) {
      return false;
    }
  }

  /** Sends a write and a read whenever the member reports that it is ready. */
  private void balance(ClusterMember member) {
    ByteString key = ByteString.copyFromUtf8("ready/" + member.name());
    try {
      for (int i = 0; !ended; i++) {
        int before = faults.get();
        if (!isReady(member)) {
          Eventually.pause(PAUSE_MILLIS);
          continue;
        }
        ByteString value = ByteString.copyFromUtf8(Integer.toString(i));
        try {
          var _ =
              member
                  .client()
                  .kv(REQUEST_MILLIS_MAX)
                  .put(PutRequest.newBuilder().setKey(key).setValue(value).build());
          var found =
              member
                  .client()
                  .kv(REQUEST_MILLIS_MAX)
                  .range(RangeRequest.newBuilder().setKey(key).build());
          uses.incrementAndGet();
          if (!found.getKvs(0).getValue().equals(value)) {
            failures.add(member + " was ready and has read an old value");
          }
        } catch (StatusRuntimeException e) {
          if (before % 2 == 0 && faults.get() == before) {
            boolean elected = String.valueOf(e.getStatus().getDescription()).contains("leader");
            (elected ? elections : failures)
                .add(member + " was ready and has answered " + e.getStatus());
          }
          member.client().reconnect();
        }
      }
    } catch (InterruptedException e) {
      throw new IllegalStateException("a load balancer was interrupted", e);
    }
  }
}
