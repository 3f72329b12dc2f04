// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.kernel.virtual.KernelWorld;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.CompactRequest;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.KeyValueFormat;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.RangeRequest.SortOrder;
import io.cairn.spi.store.RangeRequest.SortTarget;
import io.cairn.spi.store.RangeResult;
import io.cairn.spi.store.RangeStream;
import io.cairn.spi.store.RangeStream.Part;
import io.cairn.spi.store.Reason;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class RangePagesTest {
  private static final int MEGABYTE = 1 << 20;

  @AutoClose private final KernelWorld world = new KernelWorld();

  @Test
  void firstPartHasTenKeysAndLaterOnesTwiceAsManyWhileSmall() {
    put(100, 10);

    List<Part> parts = parts(stream(Caller.LOCAL, all(0, 0)));

    assertThat(parts.stream().map(part -> part.result().kvs().size()))
        .containsExactly(10, 20, 40, 30);
    assertThat(parts.subList(0, 3)).allMatch(part -> part.result().header().clusterId() == 0);
    assertThat(parts.getLast().result().header().revision()).isEqualTo(101);
    assertThat(parts.getLast().result().count()).isEqualTo(100);
    assertThat(parts.getLast().result().more()).isFalse();
  }

  @Test
  void partsEndByBytesWhenLargeValuesFollowSmallOnes() {
    put(200, 300_000);
    put(150, 10);

    List<Part> parts = parts(stream(NarrowCall.withoutLine(2 * MEGABYTE).caller(), all(0, 0)));

    assertThat(parts).allMatch(part -> bytes(part) < MEGABYTE + 300_100);
    assertThat(parts.stream().flatMap(part -> part.result().kvs().stream()).toList())
        .isEqualTo(world.done(world.kernel().kv().range(Caller.LOCAL, all(0, 0))).kvs());
  }

  @Test
  void limitEndsStreamAndMoreIsReported() {
    put(100, 10);

    List<Part> parts = parts(stream(Caller.LOCAL, all(25, 0)));

    assertThat(parts.stream().map(part -> part.result().kvs().size())).containsExactly(10, 15);
    assertThat(parts.getLast().result().more()).isTrue();
    assertThat(parts.getLast().result().count()).isEqualTo(100);
  }

  @Test
  void allPartsShowTheRevisionOfTheFirst() {
    put(15, 10);
    RangeStream stream = stream(Caller.LOCAL, all(0, 0));
    Part first = world.done(stream.next());

    put(30, 20);
    Part second = world.done(stream.next());

    assertThat(first.last()).isFalse();
    assertThat(second.last()).isTrue();
    assertThat(second.result().kvs()).hasSize(5);
    assertThat(second.result().header().revision()).isEqualTo(16);
  }

  @Test
  void streamInProgressSurvivesCompaction() {
    put(15, 10);
    RangeStream stream = stream(Caller.LOCAL, all(0, 0));
    world.done(stream.next());

    put(15, 20);
    var _ = world.kernel().kv().compact(Caller.LOCAL, new CompactRequest(31, false));
    world.time.passMillis(1000);
    Part second = world.done(stream.next());
    int kept = world.engine().records();
    stream.close();
    world.time.passMillis(1000);

    assertThat(second.result().kvs())
        .hasSize(5)
        .allMatch(kv -> KeyValueFormat.decode(kv).value().length() == 10);
    assertThat(kept).isEqualTo(30);
    assertThat(world.engine().records()).isEqualTo(15);
  }

  /** The requests have no sort order, because a stream refuses requests that specify an order. */
  @Test
  void sortedStreamIsTheSortedRangeWhateverItIsSortedBy() {
    Random random = new Random(5);
    for (int i = 0; i < 40; i++) {
      Bytes value = Bytes.utf8("%03d".formatted(random.nextInt(1000)) + "v".repeat(100_000));
      Bytes key = Bytes.utf8("key" + random.nextInt(30));
      world.done(world.kernel().kv().put(Caller.LOCAL, PutRequest.of(key, value)));
    }
    for (SortTarget target : SortTarget.values()) {
      for (long limit : new long[] {0, 1, 12, 100}) {
        for (int only = 0; only < 3 && target != SortTarget.UNKNOWN; only++) {
          RangeRequest request =
              RangeRequest.of(KeyRange.ALL)
                  .withLimit(limit)
                  .withOrder(SortOrder.NONE, target)
                  .withKeysOnly(only == 1)
                  .withCountOnly(only == 2);

          List<Part> parts = parts(stream(Caller.LOCAL, request));

          RangeResult last = parts.getLast().result();
          List<Bytes> kvs = parts.stream().flatMap(part -> part.result().kvs().stream()).toList();
          assertThat(new RangeResult(last.header(), kvs, last.more(), last.count()))
              .as("%s", request)
              .isEqualTo(world.done(world.kernel().kv().range(Caller.LOCAL, request)));
          assertThat(parts).allMatch(part -> bytes(part) < 2 * MEGABYTE);
        }
      }
    }
  }

  private static long bytes(Part part) {
    return part.result().kvs().stream().mapToLong(Bytes::length).sum();
  }

  @Test
  void streamTakesRoomForTwoPartsAtATime() {
    put(40, MEGABYTE);
    NarrowCall call = NarrowCall.withoutLine(12 * MEGABYTE);

    List<Part> parts = parts(stream(call.caller(), all(0, 0)));

    assertThat(parts.stream().mapToInt(part -> part.result().kvs().size()).sum()).isEqualTo(40);
    assertThat(call.most).isBetween((long) MEGABYTE, 2L * MEGABYTE);
    assertThat(call.taken).as("the last part, until the call ends").isLessThan(call.most);
  }

  @Test
  void readBeyondMemoryReleasesItWaitsAndRestarts() {
    put(30, MEGABYTE);
    NarrowCall call = new NarrowCall(18 * MEGABYTE);

    CompletableFuture<RangeResult> answer =
        world.kernel().kv().range(call.caller(), all(0, 0)).toCompletableFuture();
    world.time.run();
    long takenWhileWaiting = call.taken;
    boolean early = answer.isDone();
    put(31, 10);
    call.roomBytes = 40L * MEGABYTE;
    call.line.complete(null);

    assertThat(call.most).as("not all at once").isGreaterThan(10L * MEGABYTE);
    assertThat(takenWhileWaiting).isZero();
    assertThat(early).isFalse();
    assertThat(call.awaited).isBetween(18L * MEGABYTE, 30L * MEGABYTE);
    assertThat(world.done(answer).count()).as("what is there now").isEqualTo(31);
  }

  @Test
  void responseBeyondMemoryIsRefusedAndReservesNothing() {
    put(30, MEGABYTE);
    NarrowCall call = NarrowCall.withoutLine(18 * MEGABYTE);

    Reason reason = world.refused(world.kernel().kv().range(call.caller(), all(0, 0)));

    assertThat(reason).isEqualTo(new Reason.ResponsesExhausted());
    assertThat(call.taken).isZero();
  }

  /** Each contender for a lock makes such a request, and keeps its reservation while it waits. */
  @Test
  void sortedReadWithASmallLimitNeedsNoReservedMemory() {
    put(2000, 1);
    for (SortTarget target : List.of(SortTarget.KEY, SortTarget.CREATE, SortTarget.VERSION)) {
      for (SortOrder order : List.of(SortOrder.ASCEND, SortOrder.DESCEND)) {
        RangeResult whole =
            world.done(
                world
                    .kernel()
                    .kv()
                    .range(new NarrowCall(MEGABYTE).caller(), keysOnly(order, target, 0)));
        RangeResult first =
            world.done(
                world
                    .kernel()
                    .kv()
                    .range(NarrowCall.withoutLine(0).caller(), keysOnly(order, target, 3)));

        assertThat(first)
            .isEqualTo(new RangeResult(whole.header(), whole.kvs().subList(0, 3), true, 2000));
      }
    }
  }

  /** Collecting keys and rows takes memory even if the response is small. */
  @Test
  void keysAndRowsNeedRoomToo() {
    put(2000, 1);
    RangeRequest keysOnly = keysOnly(SortOrder.NONE, SortTarget.KEY, 0);
    RangeRequest oldest = keysOnly(SortOrder.ASCEND, SortTarget.CREATE, 1000);
    for (RangeRequest request : List.of(keysOnly, oldest)) {
      NarrowCall narrow = NarrowCall.withoutLine(60_000);
      NarrowCall wide = NarrowCall.withoutLine(MEGABYTE);

      Reason reason = world.refused(world.kernel().kv().range(narrow.caller(), request));
      long found = world.done(world.kernel().kv().range(wide.caller(), request)).count();

      assertThat(reason).isEqualTo(new Reason.ResponsesExhausted());
      assertThat(found).isEqualTo(2000);
    }
  }

  private static RangeRequest keysOnly(SortOrder order, SortTarget target, long limit) {
    return RangeRequest.of(KeyRange.ALL)
        .withLimit(limit)
        .withOrder(order, target)
        .withKeysOnly(true);
  }

  @Test
  void smallReadNeedsNoReservedMemory() {
    put(300, 10);

    RangeResult answer =
        world.done(world.kernel().kv().range(new NarrowCall(0).caller(), all(0, 0)));

    assertThat(answer.count()).isEqualTo(300);
  }

  @Test
  void readForDisconnectedCallerIsAborted() {
    put(300, 10);
    NarrowCall call = new NarrowCall(MEGABYTE);
    call.over = true;

    Reason reason = world.refused(world.kernel().kv().range(call.caller(), all(0, 0)));

    assertThat(reason).isEqualTo(new Reason.CallCanceled());
  }

  private RangeStream stream(Caller caller, RangeRequest request) {
    return world.done(world.kernel().kv().rangeStream(caller, request));
  }

  private List<Part> parts(RangeStream stream) {
    List<Part> parts = new ArrayList<>();
    try (stream) {
      do {
        parts.add(world.done(stream.next()));
      } while (!parts.getLast().last());
    }
    return parts;
  }

  private void put(int count, int valueBytes) {
    for (int i = 0; i < count; i++) {
      world.done(
          world
              .kernel()
              .kv()
              .put(
                  Caller.LOCAL,
                  PutRequest.of(
                      Bytes.utf8("key%03d".formatted(i)), Bytes.of(new byte[valueBytes]))));
    }
  }

  private static RangeRequest all(long limit, long revision) {
    return RangeRequest.of(KeyRange.ALL).withLimit(limit).withRevision(revision);
  }
}
