// SPDX-License-Identifier: Apache-2.0
package io.cairn.apihttp.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.gson.stream.MalformedJsonException;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.WireFormat;
import io.cairn.spi.store.Bytes;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStreamReader;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.CharacterCodingException;
import java.util.Base64;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Translates a JSON object into an encoded request message, token by token.
 *
 * <p>Protobuf's JSON library has two drawbacks. First, it builds a tree that is a hundred times as
 * large as the input, before any limit can be checked. In contrast, the encoded message is never
 * much longer than its JSON. Second, the library accepts JSON that etcd's Go library refuses: a
 * number in place of bytes, names without quotation marks, a duplicate field.
 */
public final class RequestJson {
  /** For each message type, maps every accepted JSON field name to its protobuf field. */
  private static final Map<Descriptor, Map<String, FieldDescriptor>> FIELDS =
      new ConcurrentHashMap<>();

  private static final Pattern POSITION = Pattern.compile(" at line \\d+ column \\d+");

  /** The number of decimal digits in the largest 64-bit integer. */
  private static final int DIGITS_MAX = 20;

  /**
   * The maximum length of a JSON number. Values that are quoted in error messages are also
   * truncated to this length.
   */
  private static final int NUMBER_CHARS_MAX = 64;

  /**
   * The limit on JSON nesting depth. Transactions can be nested 128 deep, and each transaction adds
   * three levels: two objects and an array.
   */
  private static final int DEPTH_MAX = 3 * (128 + 2);

  private final JsonReader json;
  private final ByteBuf out;

  private RequestJson(Bytes object) {
    var bytes = new ByteArrayInputStream(object.array(), object.offset(), object.length());
    // Use a decoder, because a plain charset would silently replace malformed input.
    this.json = new JsonReader(new InputStreamReader(bytes, UTF_8.newDecoder()));
    this.out = Unpooled.buffer(object.length());
    json.setStrictness(Strictness.STRICT);
    json.setNestingLimit(DEPTH_MAX);
  }

  /**
   * Encodes {@code object} as a message of {@code type}.
   *
   * @throws IOException with a message that describes the error
   */
  public static Bytes encode(Bytes object, Descriptor type) throws IOException {
    RequestJson request = new RequestJson(object);
    try {
      if (request.json.peek() != JsonToken.BEGIN_OBJECT) {
        throw new IOException("invalid JSON: an object was expected");
      }
      request.writeFields(type);
    } catch (CharacterCodingException e) {
      throw new IOException("invalid JSON: invalid UTF-8", e);
    } catch (MalformedJsonException | EOFException e) {
      // Keep only the position from the JSON library's error message. The rest refers to Java
      // classes and would not help the client.
      String message = String.valueOf(e.getMessage());
      Matcher position = POSITION.matcher(message);
      String where = position.find() ? position.group() : "";
      String why = message.startsWith("Unpaired surrogate") ? ": invalid UTF-8" : "";
      throw new IOException("invalid JSON" + where + why, e);
    }
    return Bytes.of(ByteBufUtil.getBytes(request.out));
  }

  private void writeFields(Descriptor type) throws IOException {
    Map<String, FieldDescriptor> fields = FIELDS.computeIfAbsent(type, RequestJson::fieldsByName);
    BitSet seen = new BitSet();
    BitSet chosen = new BitSet();
    json.beginObject();
    while (json.hasNext()) {
      String name = json.nextName();
      FieldDescriptor field = fields.get(name);
      if (field != null && !addTo(seen, field.getIndex())) {
        throw new IOException("duplicate field \"" + name + "\"");
      }
      if (field == null || json.peek() == JsonToken.NULL) {
        json.skipValue();
      } else if (field.isRepeated()) {
        require(JsonToken.BEGIN_ARRAY, field);
        json.beginArray();
        while (json.hasNext()) {
          writeValue(field);
        }
        json.endArray();
      } else {
        OneofDescriptor oneof = field.getContainingOneof();
        if (oneof != null && !addTo(chosen, oneof.getIndex())) {
          throw new IOException(
              "error parsing \"%s\", oneof %s is already set".formatted(name, oneof.getFullName()));
        }
        writeValue(field);
      }
    }
    json.endObject();
  }

  private static boolean addTo(BitSet set, int index) {
    boolean isNew = !set.get(index);
    set.set(index);
    return isNew;
  }

  private void writeValue(FieldDescriptor field) throws IOException {
    switch (field.getType()) {
      case MESSAGE -> writeMessage(field);
      case BYTES -> writeBytes(field, readBase64(field));
      case STRING -> writeBytes(field, readUtf8(field));
      case BOOL -> {
        require(JsonToken.BOOLEAN, field);
        writeNumber(field, json.nextBoolean() ? 1 : 0);
      }
      case ENUM -> writeEnum(field);
      case INT32 -> writeNumber(field, readInteger(field, Integer.SIZE, true));
      case INT64 -> writeNumber(field, readInteger(field, Long.SIZE, true));
      case UINT32 -> writeNumber(field, readInteger(field, Integer.SIZE, false));
      case UINT64 -> writeNumber(field, readInteger(field, Long.SIZE, false));
      default -> throw new IllegalStateException("unsupported type of " + field.getFullName());
    }
  }

  /**
   * Writes a nested message. One byte is reserved for the length prefix. If the length turns out to
   * need more bytes, the content is shifted to make space.
   */
  private void writeMessage(FieldDescriptor field) throws IOException {
    require(JsonToken.BEGIN_OBJECT, field);
    writeTag(field, WireFormat.WIRETYPE_LENGTH_DELIMITED);
    int start = out.writeByte(0).writerIndex();
    writeFields(field.getMessageType());
    int length = out.writerIndex() - start;
    int shift = CodedOutputStream.computeUInt32SizeNoTag(length) - 1;
    if (shift > 0) {
      byte[] array = out.ensureWritable(shift).array();
      System.arraycopy(array, start, array, start + shift, length);
    }
    out.writerIndex(start - 1);
    writeVarint(length);
    out.writerIndex(start + shift + length);
  }

  /** Writes an enum value. As in etcd, an unknown name is ignored like an unknown field. */
  private void writeEnum(FieldDescriptor field) throws IOException {
    if (json.peek() != JsonToken.STRING) {
      writeNumber(field, readInteger(field, Integer.SIZE, true));
      return;
    }
    EnumValueDescriptor value = field.getEnumType().findValueByName(json.nextString());
    if (value != null) {
      writeNumber(field, value.getNumber());
    }
  }

  private void writeBytes(FieldDescriptor field, byte[] value) {
    if (value.length > 0 || field.hasPresence() || field.isRepeated()) {
      writeTag(field, WireFormat.WIRETYPE_LENGTH_DELIMITED);
      writeVarint(value.length);
      out.writeBytes(value);
    }
  }

  private void writeNumber(FieldDescriptor field, long value) {
    if (value != 0 || field.hasPresence() || field.isRepeated()) {
      writeTag(field, WireFormat.WIRETYPE_VARINT);
      writeVarint(value);
    }
  }

  private void writeTag(FieldDescriptor field, int wireType) {
    writeVarint(field.getNumber() << 3 | wireType);
  }

  private void writeVarint(long value) {
    long rest = value;
    for (; (rest & ~0x7fL) != 0; rest >>>= 7) {
      out.writeByte((int) rest | 0x80);
    }
    out.writeByte((int) rest);
  }

  /** Reads standard or URL-safe Base64. Padding and line breaks are optional. */
  private byte[] readBase64(FieldDescriptor field) throws IOException {
    require(JsonToken.STRING, field);
    String text = json.nextString().replace("\n", "").replace("\r", "");
    boolean isUrlSafe = text.indexOf('-') >= 0 || text.indexOf('_') >= 0;
    try {
      return (isUrlSafe ? Base64.getUrlDecoder() : Base64.getDecoder()).decode(text);
    } catch (IllegalArgumentException e) {
      throw invalid(field, "invalid Base64");
    }
  }

  /**
   * Reads a string and encodes it as UTF-8. An escape sequence that produces an unpaired surrogate
   * is rejected, because UTF-8 cannot encode it. An application's older Gson lets it pass.
   */
  private byte[] readUtf8(FieldDescriptor field) throws IOException {
    require(JsonToken.STRING, field);
    String text = json.nextString();
    if (!UTF_8.newEncoder().canEncode(text)) {
      throw invalid(field, "invalid UTF-8");
    }
    return text.getBytes(UTF_8);
  }

  /**
   * Reads an integer from a JSON number or string. Any notation is accepted if the value is an
   * integer that fits into {@code bits} bits.
   */
  private long readInteger(FieldDescriptor field, int bits, boolean isSigned) throws IOException {
    if (json.peek() != JsonToken.STRING) {
      require(JsonToken.NUMBER, field);
    }
    String text = json.nextString();
    BigInteger value = integerOf(text);
    if (value == null
        || value.bitLength() > (isSigned ? bits - 1 : bits)
        || (!isSigned && value.signum() < 0)) {
      throw invalid(field, text);
    }
    return value.longValue();
  }

  private static @Nullable BigInteger integerOf(String text) {
    if (text.length() > NUMBER_CHARS_MAX) {
      return null;
    }
    try {
      BigDecimal number = new BigDecimal(text);
      if (number.signum() == 0) {
        return BigInteger.ZERO;
      }
      // Check the number of digits first, because converting 1e999999999 to an integer would take
      // minutes.
      long digits = (long) number.precision() - number.scale();
      return digits < 1 || digits > DIGITS_MAX ? null : number.toBigIntegerExact();
    } catch (NumberFormatException | ArithmeticException e) {
      return null;
    }
  }

  private void require(JsonToken wanted, FieldDescriptor field) throws IOException {
    JsonToken found = json.peek();
    if (found != wanted) {
      throw invalid(
          field,
          found == JsonToken.NUMBER
              ? json.nextString()
              : found.name().toLowerCase(Locale.ROOT).replace("begin_", "an "));
    }
  }

  private static IOException invalid(FieldDescriptor field, String value) {
    return new IOException(
        "invalid value for %s field %s: %s"
            .formatted(
                field.getType().name().toLowerCase(Locale.ROOT),
                field.getName(),
                value.substring(0, Math.min(value.length(), NUMBER_CHARS_MAX))));
  }

  private static Map<String, FieldDescriptor> fieldsByName(Descriptor type) {
    Map<String, FieldDescriptor> fields = new HashMap<>();
    for (FieldDescriptor field : type.getFields()) {
      fields.put(field.getName(), field);
      fields.put(field.getJsonName(), field);
    }
    return fields;
  }
}
