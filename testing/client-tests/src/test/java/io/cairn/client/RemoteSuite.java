// SPDX-License-Identifier: Apache-2.0
package io.cairn.client;

import static io.cairn.spi.store.Caller.LOCAL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.environment.FreePorts;
import io.cairn.spi.store.Alarm;
import io.cairn.spi.store.BackupStream;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.StoreService;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.function.IntFunction;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The contracts of the API over a connection, and what only a connection has. */
abstract class RemoteSuite {
  @RegisterExtension
  final Clients clients = new Clients(() -> anonymous().password("root", "secret"));

  abstract ClientBuilder anonymous();

  @Nested
  final class KeysAndTransactions extends KeysContract {}

  @Nested
  final class WatchesAndMirrors extends WatchContract {}

  @Nested
  final class LeasesAndLocks extends LocksContract {}

  @Nested
  final class QueriesAndNamespaces extends QueriesContract {}

  @Nested
  final class Recipes extends RecipesContract {}

  @Test
  void oversizedWriteHasAKnownOutcome(CairnClient cairn) {
    assertThatThrownBy(() -> cairn.put("k", new byte[3 << 20]))
        .isExactlyInstanceOf(CairnException.class)
        .hasMessageContaining("RequestTooLarge");
  }

  @Test
  void leasesAndAlarmsCanBeInspected(CairnClient cairn) {
    StoreService store = cairn.store();
    Lease lease = cairn.lease(Duration.ofMinutes(10));
    cairn.put("k", "v", lease);
    Alarm alarm = new Alarm(-7, Alarm.Kind.NOSPACE);

    var raised = join(store.maintenance().alarm(LOCAL, Alarm.Action.ACTIVATE, alarm));
    var status = join(store.maintenance().status(LOCAL));
    join(store.maintenance().alarm(LOCAL, Alarm.Action.DEACTIVATE, alarm));

    assertThat(status.alarms()).isEqualTo(raised.alarms()).containsExactly(alarm);

    assertThat(join(store.lease().keepAlive(LOCAL, lease.id())).ttlSeconds()).isEqualTo(600);
    assertThat(join(store.lease().list(LOCAL)).ids()).contains(lease.id());
    assertThat(join(store.lease().timeToLive(LOCAL, lease.id(), true)).keys())
        .containsExactly(Bytes.utf8("k"));
  }

  /** The keys are so long that their requests do not fit into one call behind nginx. */
  @Test
  void tenThousandWatchesAndFiveHundredLocksCoexist(CairnClient cairn) throws InterruptedException {
    List<Lock> locks = many(500, i -> cairn.lock("lock" + i, Duration.ofMinutes(5)));
    IntFunction<String> key = i -> "k".repeat(120) + i;
    CountDownLatch missing = new CountDownLatch(10_000);
    var _ = many(10_000, i -> cairn.watch(Keys.key(key.apply(i)), _ -> missing.countDown()));

    var _ =
        many(
            100,
            i ->
                cairn.atomically(
                    IntStream.range(100 * i, 100 * i + 100)
                        .mapToObj(each -> Op.put(key.apply(each), ""))
                        .toArray(Op[]::new)));
    var renewals =
        cairn.list(Keys.prefix("lock")).stream()
            .map(lock -> cairn.store().lease().keepAlive(LOCAL, lock.lease()))
            .toList();

    missing.await();
    assertThat(renewals).hasSize(500).allMatch(renewal -> join(renewal).ttlSeconds() == 300);
    assertThat(locks).allMatch(Lock::isHeld);
  }

  @Test
  void backupEndsWithItsDigest(CairnClient cairn) throws Exception {
    cairn.put("k", new byte[1_000_000]);
    MessageDigest digest = MessageDigest.getInstance("SHA-256");

    try (BackupStream backup = join(cairn.store().maintenance().backup(LOCAL))) {
      BackupStream.Chunk chunk = join(backup.next());
      while (!chunk.last()) {
        digest.update(chunk.data().asByteBuffer());
        chunk = join(backup.next());
      }

      assertThat(chunk.data().toByteArray()).isEqualTo(digest.digest());
    }
  }

  static String freeUrl() {
    return "http://127.0.0.1:" + FreePorts.next();
  }

  private static <T> List<T> many(int count, IntFunction<T> action) {
    return IntStream.range(0, count)
        .boxed()
        .gather(Gatherers.mapConcurrent(32, action::apply))
        .toList();
  }

  static <T> T join(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }
}
