// SPDX-License-Identifier: Apache-2.0
package io.cairn.apihttp.json;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.util.Random;

/** Messages of any type with random content. */
final class RandomMessages {
  private static final long[] NUMBERS = {0, 1, -1, 127, 128, Long.MIN_VALUE, Long.MAX_VALUE};
  private static final int[] LENGTHS = {0, 1, 2, 3, 126, 127, 128, 12_288, 70_000};
  private static final String[] STRINGS = {"", "a", "\"\\\n\t\u0001", "<&>'=", "ü\u2028😀"};

  private final Random random;

  RandomMessages(long seed) {
    random = new Random(seed);
  }

  Message next(Message prototype) {
    return fill(prototype.newBuilderForType(), 5);
  }

  private Message fill(Message.Builder message, int depth) {
    for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
      for (int count = depth == 0 ? 0 : random.nextInt(3); count > 0; count--) {
        Object value = value(message, field, depth);
        var _ =
            field.isRepeated()
                ? message.addRepeatedField(field, value)
                : message.setField(field, value);
      }
    }
    return message.build();
  }

  private Object value(Message.Builder parent, FieldDescriptor field, int depth) {
    return switch (field.getJavaType()) {
      case MESSAGE -> fill(parent.newBuilderForField(field), depth - 1);
      case BYTE_STRING -> {
        byte[] bytes = new byte[LENGTHS[random.nextInt(LENGTHS.length)]];
        random.nextBytes(bytes);
        yield ByteString.copyFrom(bytes);
      }
      case STRING -> STRINGS[random.nextInt(STRINGS.length)];
      case BOOLEAN -> random.nextBoolean();
      case ENUM -> field.getEnumType().findValueByNumberCreatingIfUnknown(random.nextInt(6));
      case INT -> (int) NUMBERS[random.nextInt(NUMBERS.length)];
      case LONG -> NUMBERS[random.nextInt(NUMBERS.length)];
      case FLOAT, DOUBLE -> random.nextDouble();
    };
  }
}
