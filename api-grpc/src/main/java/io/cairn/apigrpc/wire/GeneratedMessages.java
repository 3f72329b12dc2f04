// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import com.google.protobuf.UnsafeByteOperations;
import io.cairn.apiprotos.etcdserverpb.ResponseHeader;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.MalformedMessage;

/**
 * Converts between byte slices and protobuf's generated classes, for messages that are too rare to
 * justify a hand-written codec.
 */
public final class GeneratedMessages {

  private GeneratedMessages() {}

  /**
   * Parses a message. Unknown fields are discarded, because keeping them would allocate several
   * objects per field.
   */
  public static <T extends Message> T parse(Parser<T> parser, Bytes message) {
    try {
      return DiscardUnknownFieldsParser.wrap(parser)
          .parseFrom(message.array(), message.offset(), message.length());
    } catch (InvalidProtocolBufferException e) {
      throw new MalformedMessage(String.valueOf(e.getMessage()));
    }
  }

  /** Writes a message. */
  static Reply reply(MessageLite message) {
    return Reply.of(message.toByteArray());
  }

  /** Converts the store's response header to the generated protobuf class. */
  static ResponseHeader header(io.cairn.spi.store.ResponseHeader header) {
    return ResponseHeader.newBuilder()
        .setClusterId(header.clusterId())
        .setMemberId(header.memberId())
        .setRevision(header.revision())
        .setRaftTerm(header.term())
        .setLeaderId(header.leaderId())
        .build();
  }

  /** Wraps a slice without copying it. */
  static ByteString bytes(Bytes slice) {
    return UnsafeByteOperations.unsafeWrap(slice.array(), slice.offset(), slice.length());
  }

  /** Copies the bytes of a protobuf field into a slice. */
  static Bytes slice(ByteString field) {
    return Bytes.of(field.toByteArray());
  }
}
