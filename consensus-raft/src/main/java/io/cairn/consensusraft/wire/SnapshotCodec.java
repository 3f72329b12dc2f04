// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.wire;

import io.cairn.consensusraft.core.Configuration;
import io.cairn.consensusraft.core.SnapshotPoint;
import io.cairn.spi.store.Bytes;
import java.util.zip.CRC32C;

/**
 * Encodes the frames of the snapshot channel, one message per frame. Snapshot parts carry a CRC-32C
 * of their content. They are not compressed, because that would add load to the leader.
 */
public final class SnapshotCodec {
  /** The version that this code writes, and the only one it reads. */
  public static final int VERSION = 1;

  // The message codes. They are part of the wire format and must never change.
  private static final int BEGIN = 1;
  private static final int READY = 2;
  private static final int PART = 3;
  private static final int TAKEN = 4;
  private static final int END = 5;
  private static final int DONE = 6;
  private static final int CANCELLED = 7;
  private static final int WANTED = 8;
  private static final int NOTED = 9;

  private static final int HEADER_BYTES_MAX = 128;
  private static final int MEMBER_BYTES = 17;

  private SnapshotCodec() {}

  /**
   * The content of a frame.
   *
   * @param incarnation the incarnation of the sender's directory
   */
  public record Frame(long from, long to, long incarnation, SnapshotMessage message) {}

  /** Encodes a frame. */
  public static Bytes encode(Frame frame) {
    WireWriter out = new WireWriter(HEADER_BYTES_MAX);
    out.writeByte(VERSION);
    out.writeLong(frame.from());
    out.writeLong(frame.to());
    out.writeLong(frame.incarnation());
    SnapshotMessage message = frame.message();
    switch (message) {
      case SnapshotMessage.Wanted _ -> head(out, WANTED, message);
      case SnapshotMessage.Noted _ -> head(out, NOTED, message);
      case SnapshotMessage.Begin begin -> {
        head(out, BEGIN, message);
        out.writeVarint(begin.term());
      }
      case SnapshotMessage.Ready ready -> {
        head(out, READY, message);
        out.writeBytes(ready.resumeFrom());
      }
      case SnapshotMessage.Part part -> {
        head(out, PART, message);
        out.writeVarint(part.sequence());
        out.writeLong(checksum(part.content()));
        out.writeBytes(part.content());
      }
      case SnapshotMessage.Taken taken -> {
        head(out, TAKEN, message);
        out.writeVarint(taken.next());
      }
      case SnapshotMessage.End end -> {
        head(out, END, message);
        out.writeVarint(end.sequence());
        write(out, end.point());
      }
      case SnapshotMessage.Done done -> {
        head(out, DONE, message);
        out.writeVarint(done.index());
      }
      case SnapshotMessage.Cancelled cancelled -> {
        head(out, CANCELLED, message);
        out.writeBytes(Bytes.utf8(cancelled.why()));
      }
    }
    return out.finish();
  }

  /**
   * Decodes a frame.
   *
   * @throws MalformedException if it is invalid, damaged, or of an unknown version
   */
  public static Frame decode(Bytes bytes) throws MalformedException {
    WireReader in = new WireReader(bytes);
    int version = in.readByte();
    if (version != VERSION) {
      throw new MalformedException("unsupported snapshot frame version " + version);
    }
    long from = in.readLong();
    long to = in.readLong();
    long incarnation = in.readLong();
    int code = in.readByte();
    long transfer = in.readLong();
    SnapshotMessage message =
        switch (code) {
          case BEGIN -> new SnapshotMessage.Begin(transfer, in.readVarint());
          case READY -> new SnapshotMessage.Ready(transfer, in.readBytes());
          case PART -> new SnapshotMessage.Part(transfer, in.readVarint(), readPart(in));
          case TAKEN -> new SnapshotMessage.Taken(transfer, in.readVarint());
          case END -> new SnapshotMessage.End(transfer, in.readVarint(), readPoint(in));
          case DONE -> new SnapshotMessage.Done(transfer, in.readVarint());
          case CANCELLED -> new SnapshotMessage.Cancelled(transfer, in.readBytes().toUtf8());
          case WANTED -> new SnapshotMessage.Wanted(transfer);
          case NOTED -> new SnapshotMessage.Noted(transfer);
          default -> throw new MalformedException("unknown snapshot message type " + code);
        };
    in.expectEnd();
    return new Frame(from, to, incarnation, message);
  }

  private static void head(WireWriter out, int code, SnapshotMessage message) {
    out.writeByte(code);
    out.writeLong(message.transfer());
  }

  private static Bytes readPart(WireReader in) throws MalformedException {
    long checksum = in.readLong();
    Bytes content = in.readBytes();
    if (checksum(content) != checksum) {
      throw new MalformedException("the checksum of a part does not match");
    }
    return content;
  }

  private static long checksum(Bytes content) {
    CRC32C crc = new CRC32C();
    crc.update(content.array(), content.offset(), content.length());
    return crc.getValue();
  }

  private static void write(WireWriter out, SnapshotPoint point) {
    out.writeVarint(point.index());
    out.writeVarint(point.term());
    out.writeVarint(point.configuration().members().size());
    for (Configuration.Member member : point.configuration().members()) {
      out.writeLong(member.id());
      out.writeByte(member.learner() ? 1 : 0);
      out.writeLong(member.incarnation());
    }
  }

  private static SnapshotPoint readPoint(WireReader in) throws MalformedException {
    long index = in.readVarint();
    long term = in.readVarint();
    Configuration configuration = Configuration.EMPTY;
    for (int count = in.readCount(MEMBER_BYTES); count > 0; count--) {
      long id = in.readLong();
      boolean learner = in.readBoolean();
      configuration = configuration.with(new Configuration.Member(id, learner, in.readLong()));
    }
    return new SnapshotPoint(index, term, configuration);
  }
}
