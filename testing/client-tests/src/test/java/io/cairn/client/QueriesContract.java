// SPDX-License-Identifier: Apache-2.0
package io.cairn.client;

import static io.cairn.client.Keys.key;
import static io.cairn.client.Keys.prefix;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Queries and namespaces of the Java API, on any store. */
abstract class QueriesContract {
  private static final Duration TTL = Duration.ofHours(1);

  @Test
  void queryOrdersAndLimits(CairnClient cairn) {
    cairn.put("q/b", "1");
    cairn.put("q/c", "2");
    long revision = cairn.put("q/a", "3");
    cairn.put("q/b", "4");
    Query all = Query.of(prefix("q/"));

    assertThat(values(cairn, all.limit(2))).containsExactly("3", "4");
    assertThat(values(cairn, all.descending())).containsExactly("2", "4", "3");
    assertThat(values(cairn, all.byCreation().limit(1))).containsExactly("4");
    assertThat(values(cairn, all.byModification().limit(1))).containsExactly("2");
    assertThat(values(cairn, all.byModification().descending().limit(2))).containsExactly("4", "3");
    assertThat(values(cairn, all.byCreation().at(revision))).containsExactly("1", "2", "3");
  }

  @Test
  void limitAndKeysOnlyHoldAcrossPagesOfANamespace(CairnClient cairn) {
    CairnClient app = cairn.namespace("app/");
    List<String> keys = IntStream.range(100, 220).mapToObj(Integer::toString).toList();
    app.atomically(keys.stream().map(key -> Op.put(key, "v")).toArray(Op[]::new));

    Listing listing = app.list(Query.of(Keys.all()).keysOnly().limit(110));

    assertThat(listing.stream().map(Entry::key)).containsExactlyElementsOf(keys.subList(0, 110));
    assertThat(listing).allMatch(entry -> entry.value().isEmpty());
    assertThat(listing.size()).isEqualTo(110);
    assertThat(listing.total()).isEqualTo(120);
  }

  @Test
  void namespaceReachesOnlyItsOwnKeys(CairnClient cairn) {
    List.of("a.", "a/", "a0", "k").forEach(key -> cairn.put(key, "outside"));
    CairnClient app = cairn.namespace("a/");
    app.put("k", "1");
    app.namespace("b/").update("k", "", old -> old + "2");

    var read = app.when(key("k").hasValue("1")).then(Op.put("l", "3"), Op.get("b/k")).commit();

    assertThat(read.get("b/k").map(Entry::value)).hasValue("2");
    assertThat(cairn.get("a/b/k").map(Entry::value)).hasValue("2");
    assertThat(app.list(Keys.all()).toMap()).containsOnlyKeys("b/k", "k", "l");
    assertThat(app.count(Keys.between("c", "l"))).isOne();
    assertThat(app.delete(Keys.all())).isEqualTo(3);
    assertThat(cairn.list(Keys.all()).toMap()).containsOnlyKeys("a.", "a/", "a0", "k");
  }

  @Test
  void watchOfANamespaceReportsItsKeysWithoutThePrefix(CairnClient cairn) throws Exception {
    BlockingQueue<Change> changes = new LinkedBlockingQueue<>();
    var _ = cairn.namespace("a/").watch(Keys.all(), changes::add);

    cairn.put("b", "outside");
    cairn.put("a/k", "1");
    cairn.delete("a/k");

    assertThat(changes.take().entry().map(Entry::key)).hasValue("k");
    assertThat(changes.take().previous().map(Entry::key)).hasValue("k");
  }

  @Test
  void closingANamespaceReleasesOnlyItsOwnLocks(CairnClient cairn) {
    CairnClient app = cairn.namespace("a/");
    Lock outer = cairn.lock("l", TTL);
    Lock inner = app.lock("l", TTL);
    assertThat(cairn.tryLock("a/l", Duration.ZERO)).isEmpty();

    app.close();

    assertThat(inner.isHeld()).isFalse();
    assertThat(cairn.count(prefix("a/"))).isZero();
    assertThat(cairn.when(outer.isStillHeld()).then().commit().succeeded()).isTrue();
    assertThatThrownBy(() -> app.get("k")).hasMessageContaining("closed");
  }

  @Test
  void closingAClientClosesItsNamespaces(CairnClient cairn, CairnClient other) {
    CairnClient app = cairn.namespace("a/");
    Lock lock = app.lock("l", TTL);

    cairn.close();

    assertThat(lock.isHeld()).isFalse();
    assertThat(other.count(prefix("a/"))).isZero();
    assertThatThrownBy(() -> app.get("k")).hasMessageContaining("closed");
  }

  private static List<String> values(CairnClient cairn, Query query) {
    return cairn.list(query).stream().map(Entry::value).toList();
  }
}
