// SPDX-License-Identifier: Apache-2.0
package io.cairn.apihttp.json;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonElement;
import com.google.gson.JsonPrimitive;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.WireFormat;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/**
 * Translates an encoded response message into JSON as etcd's gateway writes it.
 *
 * <p>Protobuf's JSON library needs the whole message as objects and produces the whole text at
 * once. This class translates incrementally, so a response may have any length and depth. The
 * elements of a repeated field must be adjacent, which is how the server encodes them.
 */
public final class ResponseJson {
  /** The text is produced in pieces of about this size. */
  private static final int PIECE_BYTES = 64 * 1024;

  /**
   * The number of bytes to encode as Base64 at a time. It is a multiple of three, so that no
   * padding is needed.
   */
  private static final int BASE64_BYTES = 3 * 4096;

  private final boolean isStreamed;

  /** The JSON objects that have been opened but not yet closed, innermost first. */
  private final ArrayDeque<OpenObject> open = new ArrayDeque<>();

  private boolean hasBegun;

  /** The bytes of the current field that remain to be encoded. */
  private int base64Left;

  private static final class OpenObject {
    final Descriptor type;
    final int outerLimit;
    @Nullable FieldDescriptor lastField;

    OpenObject(Descriptor type, int outerLimit) {
      this.type = type;
      this.outerLimit = outerLimit;
    }
  }

  /**
   * Creates a JSON encoder for one message.
   *
   * @param isStreamed whether the message is a line of a stream; such a message is wrapped in an
   *     object
   */
  public ResponseJson(Descriptor type, boolean isStreamed) {
    this.isStreamed = isStreamed;
    open.push(new OpenObject(type, 0));
  }

  /**
   * Returns the JSON text for the next fields of the message. The text from the previous call must
   * have been consumed completely.
   *
   * @param isLast whether these are the last fields of the message
   */
  public MessageText of(ByteBuffer fields, boolean isLast) {
    CodedInputStream in = CodedInputStream.newInstance(fields);
    return piece -> append(in, isLast, piece);
  }

  /**
   * Formats {@code json}.
   *
   * @param isStreamed whether to escape HTML special characters too. etcd escapes them only in
   *     streamed responses. Gson's own option would also escape characters that etcd leaves
   */
  public static String format(JsonElement json, boolean isStreamed) {
    String text = json.toString();
    return isStreamed
        ? text.replace("<", "\\u003c").replace(">", "\\u003e").replace("&", "\\u0026")
        : text;
  }

  private boolean append(CodedInputStream in, boolean isLast, ByteBuf out) throws IOException {
    if (!hasBegun) {
      hasBegun = true;
      ascii(out, isStreamed ? "{\"result\":{" : "{");
    }
    while (out.readableBytes() < PIECE_BYTES) {
      if (base64Left > 0) {
        appendBase64(in, out);
      } else if (!in.isAtEnd()) {
        appendField(in, out);
      } else if (open.size() > 1) {
        in.popLimit(closeObject(out).outerLimit);
      } else {
        if (isLast) {
          var _ = closeObject(out);
          ascii(out, isStreamed ? "}\n" : "");
        }
        return true;
      }
    }
    return false;
  }

  private void appendField(CodedInputStream in, ByteBuf out) throws IOException {
    int tag = in.readTag();
    FieldDescriptor field =
        open.element().type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
    if (field == null) {
      var _ = in.skipField(tag);
      return;
    }
    long number = in.readRawVarint64(); // The value of the current field, or its length.
    if (number == 0 && !field.hasPresence() && !field.isRepeated()) {
      return;
    }
    appendName(field, out);
    switch (field.getType()) {
      case MESSAGE -> {
        open.push(new OpenObject(field.getMessageType(), in.pushLimit((int) number)));
        out.writeByte('{');
      }
      case BYTES -> {
        out.writeByte('"');
        base64Left = (int) number;
        appendBase64(in, out);
      }
      case STRING ->
          out.writeCharSequence(
              format(
                  new JsonPrimitive(new String(in.readRawBytes((int) number), UTF_8)), isStreamed),
              UTF_8);
      case BOOL -> ascii(out, String.valueOf(number != 0));
      case ENUM -> {
        EnumValueDescriptor value = field.getEnumType().findValueByNumber((int) number);
        ascii(out, value == null ? String.valueOf((int) number) : '"' + value.getName() + '"');
      }
      case INT32 -> ascii(out, String.valueOf((int) number));
      case UINT32 -> ascii(out, Integer.toUnsignedString((int) number));
      case INT64 -> ascii(out, "\"" + number + '"');
      case UINT64 -> ascii(out, '"' + Long.toUnsignedString(number) + '"');
      default -> throw new IllegalStateException("unsupported type of " + field.getFullName());
    }
  }

  /**
   * Appends the text before a value: either the field name, or the comma that separates array
   * elements.
   */
  private void appendName(FieldDescriptor field, ByteBuf out) {
    OpenObject object = open.element();
    FieldDescriptor last = object.lastField;
    object.lastField = field;
    if (field.equals(last) && field.isRepeated()) {
      out.writeByte(',');
      return;
    }
    if (last != null) {
      ascii(out, last.isRepeated() ? "]," : ",");
    }
    out.writeByte('"');
    ascii(out, field.getName());
    ascii(out, field.isRepeated() ? "\":[" : "\":");
  }

  private void appendBase64(CodedInputStream in, ByteBuf out) throws IOException {
    int count = Math.min(base64Left, BASE64_BYTES);
    out.writeBytes(Base64.getEncoder().encode(in.readRawBytes(count)));
    base64Left -= count;
    if (base64Left == 0) {
      out.writeByte('"');
    }
  }

  private OpenObject closeObject(ByteBuf out) {
    OpenObject object = open.pop();
    ascii(out, object.lastField != null && object.lastField.isRepeated() ? "]}" : "}");
    return object;
  }

  private static void ascii(ByteBuf out, String text) {
    out.writeCharSequence(text, US_ASCII);
  }
}
