// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.kernel.state.RevisionPins;
import io.cairn.kernel.virtual.KernelWorld;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.CompactRequest;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.KeyValueFormat;
import io.cairn.spi.store.LongRangeResult;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.RangeAnswer;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.RangeResult;
import io.cairn.spi.store.Reason;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests responses that are larger than the free memory. */
final class LongRangeTest {
  private static final int KEYS = 300;
  private static final int VALUE_BYTES = 20_000;
  private static final long ALL_BYTES = (long) KEYS * VALUE_BYTES;

  /** The revision of the last key. */
  private static final long REVISION = KEYS + 1;

  private static final RangeRequest ALL = RangeRequest.of(KeyRange.ALL);

  @AutoClose private final KernelWorld world = new KernelWorld();

  @BeforeEach
  void fill() {
    for (int i = 0; i < KEYS; i++) {
      put(i, VALUE_BYTES);
    }
  }

  @Test
  void longRangeHoldsTwoPartsAndNeedsNoTurn() {
    NarrowCall call = new NarrowCall(2 * ALL_BYTES);

    LongRangeResult answer = longAnswer(call, ALL);

    assertThat(keys(parts(answer))).containsExactlyElementsOf(expectedKeys(KEYS));
    assertThat(call.most).isEqualTo(2 * LongRangeResult.PART_BYTES);
    assertThat(call.turnAwaited).isFalse();
  }

  @Test
  void rangeOfOnePartOrOfAnUnboundedCallComesWhole() {
    assertThat(world.done(ask(new NarrowCall(ALL_BYTES), limited(20))))
        .isInstanceOf(RangeResult.class);
    assertThat(world.done(world.kernel().kv().rangeOfAnyLength(Caller.LOCAL, ALL)))
        .isInstanceOf(RangeResult.class);
  }

  @Test
  void rangeBeyondMemoryIsMeasuredAndSentInParts() {
    NarrowCall call = NarrowCall.withoutLine(LongRangeResult.PART_BYTES);

    LongRangeResult answer = longAnswer(call, ALL);
    long takenInBetween = call.taken;
    List<List<Bytes>> parts = parts(answer);

    assertThat(takenInBetween).isZero();
    assertThat(call.taken).isZero();
    assertThat(call.most).isZero();
    assertThat(keys(parts)).containsExactlyElementsOf(expectedKeys(KEYS));
    assertThat(parts).allMatch(part -> bytes(part) < LongRangeResult.PART_BYTES + 2 * VALUE_BYTES);
    assertThat(parts).hasSizeBetween(5, 7);
    assertThat(answer.count()).isEqualTo(KEYS);
    assertThat(answer.more()).isFalse();
    assertThat(answer.header().revision()).isEqualTo(REVISION);
  }

  @Test
  void partsHaveMeasuredRevisionDespiteWrites() {
    LongRangeResult answer = longAnswer(NarrowCall.withoutLine(0), ALL);

    put(0, 5);
    put(KEYS - 1, 2 * VALUE_BYTES);
    put(KEYS, 5);

    assertThat(keys(parts(answer))).containsExactlyElementsOf(expectedKeys(KEYS));
  }

  @Test
  void limitIsAppliedAndMoreIsReported() {
    LongRangeResult answer = longAnswer(NarrowCall.withoutLine(0), limited(100));

    assertThat(keys(parts(answer))).containsExactlyElementsOf(expectedKeys(100));
    assertThat(answer.more()).isTrue();
    assertThat(answer.count()).isEqualTo(KEYS);
  }

  @Test
  void keysAloneComeInPartsToo() {
    for (int i = 0; i < 3000; i++) {
      put(i, 1);
    }
    RangeRequest request = RangeRequest.of(KeyRange.ALL).withKeysOnly(true);

    LongRangeResult answer = longAnswer(NarrowCall.withoutLine(0), request);

    assertThat(keys(parts(answer))).containsExactlyElementsOf(expectedKeys(3000));
  }

  @Test
  void largeValuesComeOneByOne() {
    for (int i = 0; i < 20; i++) {
      put(i, LongRangeResult.PART_BYTES);
    }

    List<List<Bytes>> parts = parts(longAnswer(NarrowCall.withoutLine(0), limited(20)));

    assertThat(parts).hasSize(20).allMatch(part -> part.size() == 1);
  }

  @Test
  void largeValuesBehindSmallOnesAreAllReadFromTheEngine() {
    for (int i = 0; i < 60; i++) {
      put(i, i < 10 ? 1 : 500_000);
    }
    world.time.passMillis(1000);
    put(KEYS, 1); // Drops flushed records from memory.

    List<List<Bytes>> parts = parts(longAnswer(NarrowCall.withoutLine(0), limited(60)));

    assertThat(keys(parts)).containsExactlyElementsOf(expectedKeys(60));
  }

  @Test
  void nothingIsReadBeforeTheTurnHasCome() {
    NarrowCall call = new NarrowCall(0);
    CompletionStage<? extends RangeAnswer> asked = ask(call, ALL);
    world.time.run();
    boolean early = asked.toCompletableFuture().isDone();

    call.turn.complete(null);

    assertThat(call.turnAwaited).isTrue();
    assertThat(early).isFalse();
    assertThat(world.done(asked)).isInstanceOf(LongRangeResult.class);
  }

  @Test
  void responsesInProgressSurviveCompaction() {
    NarrowCall call = new NarrowCall(0);
    CompletionStage<? extends RangeAnswer> newest = ask(call, ALL);
    CompletionStage<? extends RangeAnswer> old = ask(call, at(REVISION - 1));
    world.time.run();

    put(0, 10);
    compact(REVISION + 1);
    world.time.passMillis(1000);
    call.turn.complete(null);
    LongRangeResult answer = (LongRangeResult) world.done(newest);
    LongRangeResult older = (LongRangeResult) world.done(old);
    world.time.passMillis(1000);

    assertThat(keys(parts(answer))).containsExactlyElementsOf(expectedKeys(KEYS));
    assertThat(keys(parts(older))).containsExactlyElementsOf(expectedKeys(KEYS - 1));
    assertThat(world.refused(ask(call, at(REVISION))))
        .isEqualTo(new Reason.Compacted(REVISION + 1));
  }

  @Test
  void recordsAreFreedWhenTheAnswerThatReadsThemIsClosed() {
    LongRangeResult answer = longAnswer(NarrowCall.withoutLine(0), ALL);

    put(0, 10);
    compact(REVISION + 1);
    world.time.passMillis(1000);
    int kept = world.engine().records();
    answer.close();
    world.time.passMillis(1000);

    assertThat(kept).isEqualTo(KEYS + 1);
    assertThat(world.engine().records()).isEqualTo(KEYS);
  }

  @Test
  void recordsAreFreedWhenTheClientHasGone() {
    NarrowCall call = NarrowCall.withoutLine(0);
    var _ = longAnswer(call, ALL);

    put(0, 10);
    compact(REVISION + 1);
    call.end();
    world.time.passMillis(1000);

    assertThat(world.engine().records()).isEqualTo(KEYS);
  }

  @Test
  void stalledClientDelaysCompactionForLimitedTime() {
    LongRangeResult answer = longAnswer(NarrowCall.withoutLine(0), ALL);
    world.done(answer.next());

    put(0, 10);
    compact(REVISION + 1);
    world.time.passMillis(RevisionPins.HELD_MILLIS_MAX - 1000);
    world.done(answer.next());
    world.time.passMillis(2000);

    assertThat(world.refused(answer.next())).isEqualTo(new Reason.Compacted(REVISION + 1));
    assertThat(world.engine().records()).isEqualTo(KEYS);
  }

  @Test
  void nothingIsReadForDisconnectedCaller() {
    NarrowCall call = NarrowCall.withoutLine(0);
    LongRangeResult answer = longAnswer(call, ALL);

    call.over = true;

    assertThat(world.refused(answer.next())).isEqualTo(new Reason.CallCanceled());
    assertThat(world.refused(ask(call, ALL))).isEqualTo(new Reason.CallCanceled());
  }

  /** An uncaught error on the lane would terminate the process. */
  @Test
  void errorOfAReadEndsThatReadAndNotItsLane() {
    NarrowCall call = NarrowCall.withoutLine(ALL_BYTES);
    call.error = new OutOfMemoryError("direct buffer memory");

    assertThat(world.refused(world.kernel().kv().range(call.caller(), ALL)))
        .isInstanceOf(Reason.Internal.class);
    assertThat(world.refused(ask(call, ALL))).isInstanceOf(Reason.Internal.class);
    assertThat(world.logged).filteredOn(line -> line.contains("direct buffer memory")).hasSize(2);
  }

  private CompletionStage<? extends RangeAnswer> ask(NarrowCall call, RangeRequest request) {
    return world.kernel().kv().rangeOfAnyLength(call.caller(), request);
  }

  private LongRangeResult longAnswer(NarrowCall call, RangeRequest request) {
    return (LongRangeResult) world.done(ask(call, request));
  }

  /** Returns all parts, and checks that they add up to the declared length. */
  private List<List<Bytes>> parts(LongRangeResult answer) {
    List<List<Bytes>> parts = new ArrayList<>();
    long left = answer.fieldBytes();
    while (left > 0) {
      List<Bytes> part = world.done(answer.next());
      parts.add(part);
      for (Bytes kv : part) {
        // Each key-value is preceded by a tag and a varint length.
        left -= 1 + (kv.length() < 1 << 7 ? 1 : kv.length() < 1 << 14 ? 2 : 3) + kv.length();
      }
    }
    assertThat(left).isZero();
    return parts;
  }

  private static long bytes(List<Bytes> part) {
    return part.stream().mapToLong(Bytes::length).sum();
  }

  private static List<Bytes> keys(List<List<Bytes>> parts) {
    return parts.stream().flatMap(List::stream).map(KeyValueFormat::key).toList();
  }

  private static List<Bytes> expectedKeys(int count) {
    return IntStream.range(0, count).mapToObj(LongRangeTest::key).toList();
  }

  private static Bytes key(int i) {
    return Bytes.utf8("key%05d".formatted(i));
  }

  private void put(int i, int valueBytes) {
    PutRequest request = PutRequest.of(key(i), Bytes.of(new byte[valueBytes]));
    world.done(world.kernel().kv().put(Caller.LOCAL, request));
  }

  private void compact(long revision) {
    world.done(world.kernel().kv().compact(Caller.LOCAL, new CompactRequest(revision, false)));
  }

  private static RangeRequest limited(long limit) {
    return RangeRequest.of(KeyRange.ALL).withLimit(limit);
  }

  private static RangeRequest at(long revision) {
    return RangeRequest.of(KeyRange.ALL).withRevision(revision);
  }
}
