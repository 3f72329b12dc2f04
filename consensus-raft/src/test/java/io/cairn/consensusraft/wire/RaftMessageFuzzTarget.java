// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.consensusraft.core.Configuration;
import io.cairn.consensusraft.core.SnapshotPoint;
import io.cairn.spi.store.Bytes;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/**
 * The input is read as a frame of the consensus channel and as one of the snapshot channel. Each
 * decoder must refuse it with {@link MalformedException} or return a frame that survives a round
 * trip.
 */
final class RaftMessageFuzzTarget {
  private RaftMessageFuzzTarget() {}

  static List<byte[]> seeds() {
    Random random = new Random(1);
    FrameCodec.Sender sender = new FrameCodec.Sender(1, 2, 3, 4);
    Stream<Bytes> consensus =
        Stream.generate(() -> FrameCodecTest.random(random))
            .limit(60)
            .map(message -> FrameCodec.encode(new FrameCodec.Frame(sender, 5, List.of(message))));
    Configuration members =
        Configuration.EMPTY
            .with(new Configuration.Member(1, false, 2))
            .with(new Configuration.Member(5, true, 6));
    Stream<Bytes> snapshot =
        Stream.of(
                new SnapshotMessage.Begin(1, 2),
                new SnapshotMessage.Ready(1, Bytes.utf8("resume")),
                new SnapshotMessage.Part(1, 2, Bytes.utf8("content")),
                new SnapshotMessage.Taken(1, 2),
                new SnapshotMessage.End(1, 2, new SnapshotPoint(3, 4, members)),
                new SnapshotMessage.Done(1, 2),
                new SnapshotMessage.Cancelled(1, "reason"))
            .map(message -> SnapshotCodec.encode(new SnapshotCodec.Frame(1, 5, 2, message)));
    return Stream.concat(consensus, snapshot).map(Bytes::toByteArray).toList();
  }

  static void check(byte[] input) throws MalformedException {
    checkConsensus(Bytes.of(input));
    checkSnapshot(Bytes.of(input));
  }

  private static void checkConsensus(Bytes input) throws MalformedException {
    FrameCodec.Frame frame;
    try {
      frame = FrameCodec.decode(input);
    } catch (MalformedException e) {
      return;
    }
    assertThat(FrameCodec.decode(FrameCodec.encode(frame))).isEqualTo(frame);
  }

  private static void checkSnapshot(Bytes input) throws MalformedException {
    SnapshotCodec.Frame frame;
    try {
      frame = SnapshotCodec.decode(input);
    } catch (MalformedException e) {
      return;
    }
    assertThat(SnapshotCodec.decode(SnapshotCodec.encode(frame))).isEqualTo(frame);
  }
}
