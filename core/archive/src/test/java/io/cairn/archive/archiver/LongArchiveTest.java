// SPDX-License-Identifier: Apache-2.0
package io.cairn.archive.archiver;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.archive.format.Point;
import io.cairn.archive.format.Segment;
import io.cairn.archive.format.Timeline;
import io.cairn.archive.replay.ArchiveReader;
import io.cairn.spi.archive.ObjectStore;
import io.cairn.spi.store.Bytes;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The number of objects and the work of a restore stay small while a cluster is never idle. */
@Tag("soak")
final class LongArchiveTest {
  private final ArchivingMember member = new ArchivingMember(1);

  @AfterEach
  void close() {
    member.close();
  }

  /** Counts the names that readers are given. */
  private static final class CountingStore implements ObjectStore {
    private final ObjectStore store;
    long names;

    CountingStore(ObjectStore store) {
      this.store = store;
    }

    @Override
    public void list(String prefix, String after, Predicate<String> visitor) throws IOException {
      store.list(
          prefix,
          after,
          name -> {
            names++;
            return visitor.test(name);
          });
    }

    @Override
    public Optional<Bytes> get(String name) throws IOException {
      return store.get(name);
    }

    @Override
    public void put(String name, Bytes content) {
      throw new AssertionError("a reader has written " + name);
    }

    @Override
    public void delete(String name) {
      throw new AssertionError("a reader has deleted " + name);
    }

    @Override
    public void close() {}
  }

  @BeforeEach
  void useTheObjectsOfTheSmallestHeap() {
    member.objectBytes = 2 << 20;
    member.retentionMillis = TimeUnit.DAYS.toMillis(30);
  }

  @Test
  void anHourAddsOneObject() throws IOException {
    member.start().writeForAnHour();
    int objects = member.store.objects().size();

    member.writeForAnHour();
    member.writeForAnHour();

    assertThat(objects).isLessThan(300);
    assertThat(member.store.objects()).hasSize(objects + 2);
    member.settle();
    assertThat(member.assertRestoresAllListed(1)).isEqualTo(4);
  }

  /** These are the daily figures of "Size and cost" in the manual. */
  @Test
  void requestsStayWithinTheDocumentedCost() {
    Map<String, Integer> daily = new TreeMap<>();
    member.start().writeForAnHour();
    member.store.inject((step, _) -> daily.merge(step, 24, Integer::sum));

    member.writeForAnHour();

    assertThat(daily.get("put")).isBetween(172_800, 180_000);
    assertThat(daily.get("get")).isLessThan(180_000);
    assertThat(daily.get("delete")).isLessThan(180_000);
    assertThat(daily.get("list")).isLessThan(20_000);
  }

  @Test
  @Timeout(value = 1, unit = TimeUnit.HOURS)
  void thirtyDaysLeaveFewObjects() throws IOException {
    member.start();

    for (int hour = 0; hour < 30 * 24; hour++) {
      member.writeForAnHour();
    }
    member.settle();

    assertThat(member.store.objects().size()).isLessThan(2_000);
    assertThat(member.assertRestoresAllListed(100)).isEqualTo(30 * 24 + 1);
  }

  @Test
  void backlogOfUnmergedDeltasIsMerged() throws IOException {
    member.start().fail("delete");
    member.writeForAnHour();
    assertThat(member.store.objects().size()).isGreaterThan(7_200);

    member.store.heal();
    member.time.passMillis(300_000);

    assertThat(member.store.objects().size()).isLessThan(100);
    assertThat(member.assertRestoresAllListed(1)).isEqualTo(2);
  }

  @Test
  void restoreListsFewOfTheDeltasThatItDoesNotNeed() throws IOException {
    member.start().put("key", "wanted");
    member.settle();
    long wanted = member.time.wallMillis() - 500;
    member.put("key", "later");
    member.settle();
    Timeline timeline = member.timeline();
    Point end = member.reader().newest();
    for (int i = 0; i < 150_000; i++) {
      Point next = new Point(end.index() + 3, end.revision() + 1);
      long millis = member.time.wallMillis() + 500L * i;
      Segment delta =
          new Segment(Segment.Kind.CHANGES, end, next, millis, 900, 0, new Segment.Id(millis, i));
      member.store.objects().put(timeline.path(delta.name()), Bytes.EMPTY);
      end = next;
    }
    CountingStore store = new CountingStore(member.store);
    ArchiveReader reader =
        new ArchiveReader(
            new Timeline(store, timeline.name(), member.keys), Runnable::run, (_, _) -> {});

    assertThat(reader.newest()).isEqualTo(end);
    assertThat(reader.atTime(wanted, wanted).revision()).isEqualTo(2);
    member.assertRestores(reader, 2);

    assertThat(store.names).isLessThan(35_000);
  }
}
