// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.command;

import io.cairn.internal.MessageWriter;
import io.cairn.spi.auth.Identity;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.WireCursor;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Encodes commands for the log. The format is etcd's envelope message, so that the size limit
 * rejects the same requests as in etcd.
 *
 * <p>The encoding is canonical: fields ascend, zero fields are omitted, and there are no unknown
 * fields. An envelope holds the command under its own field number and, as field 100, a header with
 * request id (1), user (2) and revision of access control (3). {@link CommandBodies} defines the
 * message of each command.
 *
 * <p>A decoded command shares its byte array with the encoded input. The decoder accepts only what
 * the encoder produces, although the fields may come in any order. The decoder is strict because an
 * entry that is only partly understood must not be applied.
 */
public final class CommandCodec {
  private static final int HEADER = 100;

  private CommandCodec() {}

  /**
   * Encodes an envelope into a new array.
   *
   * @throws ArithmeticException if the result would exceed the maximum array size
   */
  public static Bytes encode(long requestId, Identity identity, Command<?> command) {
    return Objects.requireNonNull(encode(requestId, identity, command, Integer.MAX_VALUE));
  }

  /** Encodes an envelope. Returns null if the result would exceed {@code bytesMax} bytes. */
  public static @Nullable Bytes encode(
      long requestId, Identity identity, Command<?> command, int bytesMax) {
    MessageWriter out = MessageWriter.counting();
    write(out, requestId, identity, command);
    if (out.size() > bytesMax) {
      return null;
    }
    out.allocate();
    write(out, requestId, identity, command);
    return out.finish();
  }

  private static void write(
      MessageWriter out, long requestId, Identity identity, Command<?> command) {
    int field = CommandBodies.field(command);
    if (field < HEADER) {
      writeHeader(out, requestId, identity);
    }
    long end = out.size();
    CommandBodies.write(out, command);
    out.message(field, end);
    if (field > HEADER) {
      writeHeader(out, requestId, identity);
    }
  }

  private static void writeHeader(MessageWriter out, long requestId, Identity identity) {
    long end = out.size();
    out.texts(4, identity.roles());
    out.number(3, identity.revision());
    out.text(2, identity.user());
    out.number(1, requestId);
    out.message(HEADER, end);
  }

  /**
   * Decodes an envelope.
   *
   * @throws IllegalArgumentException if the input is malformed, or holds a command that this member
   *     does not know
   */
  public static Envelope decode(Bytes encoded) {
    WireCursor in = WireCursor.strict(encoded);
    @Nullable Command<?> command = null;
    long requestId = 0;
    Identity identity = Identity.ANONYMOUS;
    while (in.hasMore()) {
      int field = delimitedField(in);
      int outer = in.enter();
      if (field == HEADER) {
        requestId = 0;
        String user = "";
        long revision = 0;
        List<String> roles = new ArrayList<>();
        while (in.hasMore()) {
          int tag = in.tag();
          switch (tag) {
            case 0x08 -> requestId = in.varint();
            case 0x12 -> user = in.bytes().toUtf8();
            case 0x18 -> revision = in.varint();
            case 0x22 -> roles.add(in.bytes().toUtf8());
            default -> in.skip(tag);
          }
        }
        identity =
            user.isEmpty() && revision == 0
                ? Identity.ANONYMOUS
                : new Identity(user, revision, roles);
      } else if (command != null) {
        throw in.malformed("an envelope holds two commands");
      } else {
        command = CommandBodies.read(field, in);
      }
      in.leave(outer);
    }
    if (command == null) {
      throw in.malformed("an envelope holds no command");
    }
    return new Envelope(requestId, identity, command);
  }

  /** Returns the ID of the lease that a payload revokes, or 0. No other command is decoded. */
  public static long revokedLease(Bytes encoded) {
    for (WireCursor in = WireCursor.strict(encoded); in.hasMore(); ) {
      int field = delimitedField(in);
      Bytes body = in.bytes();
      if (field == CommandBodies.LEASE_REVOKE) {
        return ((Command.LeaseRevoke) CommandBodies.read(field, WireCursor.strict(body))).id();
      }
    }
    return 0;
  }

  static int delimitedField(WireCursor in) {
    int tag = in.tag();
    if ((tag & 7) != 2) {
      throw unexpected(in, tag);
    }
    return tag >>> 3;
  }

  static IllegalArgumentException unexpected(WireCursor in, int tag) {
    return in.malformed("unexpected tag " + tag + " in a command");
  }
}
