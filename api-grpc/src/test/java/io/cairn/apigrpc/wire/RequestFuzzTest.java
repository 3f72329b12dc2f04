// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc.wire;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import io.cairn.apiprotos.etcdserverpb.CompactionRequest;
import io.cairn.apiprotos.etcdserverpb.DeleteRangeRequest;
import io.cairn.apiprotos.etcdserverpb.LeaseKeepAliveRequest;
import io.cairn.apiprotos.etcdserverpb.PutRequest;
import io.cairn.apiprotos.etcdserverpb.RangeRequest;
import io.cairn.apiprotos.etcdserverpb.TxnRequest;
import io.cairn.apiprotos.etcdserverpb.WatchRequest;
import io.cairn.internal.KvRequests;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.MalformedMessage;
import io.cairn.spi.store.WireCursor;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * For any input, the hand-written and the generated parsers either return the same request or both
 * refuse the input.
 */
final class RequestFuzzTest {

  private static final int MESSAGES_PER_SEED = 2_000;

  /** A hand-written parser, paired with the generated parser that supplies the expected result. */
  record Row(
      String message,
      Function<Bytes, Object> byHand,
      Message generated,
      Function<Message, Object> wanted) {
    @Override
    public String toString() {
      return message;
    }
  }

  static final List<Row> ROWS =
      List.of(
          new Row(
              "RangeRequest",
              message -> KvRequests.range(new WireCursor(message)),
              RangeRequest.getDefaultInstance(),
              message -> Wanted.range((RangeRequest) message)),
          new Row(
              "PutRequest",
              message -> KvRequests.put(new WireCursor(message)),
              PutRequest.getDefaultInstance(),
              message -> Wanted.put((PutRequest) message)),
          new Row(
              "DeleteRangeRequest",
              message -> KvRequests.delete(new WireCursor(message)),
              DeleteRangeRequest.getDefaultInstance(),
              message -> Wanted.delete((DeleteRangeRequest) message)),
          new Row(
              "TxnRequest",
              message -> KvRequests.txn(new WireCursor(message), Integer.MAX_VALUE),
              TxnRequest.getDefaultInstance(),
              message -> Wanted.txn((TxnRequest) message)),
          new Row(
              "CompactionRequest",
              message -> KvRequests.compact(new WireCursor(message)),
              CompactionRequest.getDefaultInstance(),
              message -> Wanted.compact((CompactionRequest) message)),
          new Row(
              "WatchRequest",
              WatchCommand::parse,
              WatchRequest.getDefaultInstance(),
              message -> Wanted.watch((WatchRequest) message)),
          new Row(
              "LeaseKeepAliveRequest",
              LeaseMessages::keepAlive,
              LeaseKeepAliveRequest.getDefaultInstance(),
              message -> ((LeaseKeepAliveRequest) message).getID()));

  static LongStream seeds() {
    Long chosen = Long.getLong("cairn.seed");
    return chosen != null ? LongStream.of(chosen) : LongStream.rangeClosed(1, 5);
  }

  @ParameterizedTest(name = "-Dcairn.seed={0}")
  @MethodSource("seeds")
  void bytesOfAnyKindMeanTheSameToBothParsers(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    RandomRequests requests = new RandomRequests(random);
    int accepted = 0;
    int refused = 0;

    for (int i = 0; i < MESSAGES_PER_SEED; i++) {
      for (Row row : ROWS) {
        byte[] message = requests.message(row.message());
        if (agree(row, message)) {
          accepted++;
        } else {
          refused++;
        }
      }
    }

    // Both accepted and refused messages must be common, or the test proves little.
    assertThat(accepted).isGreaterThan(MESSAGES_PER_SEED);
    assertThat(refused).isGreaterThan(MESSAGES_PER_SEED);
  }

  @ParameterizedTest
  @FieldSource("ROWS")
  void everyPrefixOfAMessageMeansTheSameToBothParsers(Row row) {
    RandomRequests requests = new RandomRequests(new SplittableRandom(99));
    for (int i = 0; i < 50; i++) {
      byte[] message = requests.wellFormed(row.message());
      for (int length = 0; length <= Math.min(message.length, 200); length++) {
        byte[] prefix = new byte[length];
        System.arraycopy(message, 0, prefix, 0, length);
        var _ = agree(row, prefix);
      }
    }
  }

  /** Nesting beyond the limit must be refused before it overflows the stack. */
  @ParameterizedTest
  @FieldSource("DEPTHS")
  void nestingIsLimited(int depth) {
    byte[] message = new byte[0];
    for (int i = 0; i < depth; i++) {
      message = RandomRequests.field(0x12, RandomRequests.field(0x22, message));
    }

    boolean accepted = agree(ROWS.get(3), message);

    assertThat(accepted).isEqualTo(depth <= 129);
  }

  static final List<Integer> DEPTHS = List.of(1, 50, 128, 129, 130, 1_000);

  /** A field that comes in a million parts must not cost a million copies. */
  @ParameterizedTest
  @FieldSource("ROWS")
  void manySmallPartsOfAUnionAreMergedInOnePass(Row row) {
    byte[] part = RandomRequests.field(0x0a, RandomRequests.field(0x0a, new byte[] {1}));
    byte[] message = new byte[part.length * 100_000];
    for (int i = 0; i < 100_000; i++) {
      System.arraycopy(part, 0, message, i * part.length, part.length);
    }

    assertThat(agree(row, message)).isTrue();
  }

  /** Asserts that both parsers agree, and returns whether they accept the message. */
  static boolean agree(Row row, byte[] message) {
    // Place the message at a nonzero offset in its array, so that offsets are tested too.
    byte[] shifted = new byte[message.length + 3];
    System.arraycopy(message, 0, shifted, 2, message.length);
    Bytes slice = Bytes.of(shifted, 2, message.length);
    Object wanted = null;
    try {
      wanted = row.wanted().apply(read(row.generated(), message));
    } catch (IOException e) {
      // Then the hand-written parser must refuse as well.
    }
    Object found = null;
    try {
      found = row.byHand().apply(slice);
    } catch (MalformedMessage e) {
      if (String.valueOf(e.getMessage()).contains("longer than ten bytes")) {
        return false; // Generated parsers refuse only some of these.
      }
    }
    assertThat(found)
        .as("%s of %s", row.message(), HexFormat.of().formatHex(message))
        .isEqualTo(wanted);
    return found != null;
  }

  /**
   * Parses a message. The generated Java classes decide whether the message is valid, but a dynamic
   * message supplies the content. The generated classes merge two occurrences of a union member
   * even if another member came in between. That deviates from the protobuf specification, which
   * dynamic messages and etcd's Go classes follow.
   */
  private static Message read(Message prototype, byte[] message) throws IOException {
    var _ = prototype.getParserForType().parseFrom(input(message));
    DynamicMessage.Builder dynamic = DynamicMessage.newBuilder(prototype.getDescriptorForType());
    CodedInputStream input = input(message);
    dynamic.mergeFrom(input);
    input.checkLastTagWas(0);
    return prototype.getParserForType().parseFrom(input(dynamic.build().toByteArray()));
  }

  private static CodedInputStream input(byte[] message) {
    CodedInputStream input = CodedInputStream.newInstance(message);
    var _ = input.setRecursionLimit(WireCursor.DEPTH_MAX);
    return input;
  }
}
