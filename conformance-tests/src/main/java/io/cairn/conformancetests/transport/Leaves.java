// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.transport;

import com.google.common.collect.Iterables;
import com.google.common.collect.Sets;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Message;
import io.cairn.spi.store.Bytes;
import java.lang.reflect.RecordComponent;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The plain values in a message or in a record, by path. Names are in lower case and lack
 * underscores, so that the two forms of a request can be compared without a second decoder.
 */
record Leaves(Map<String, String> values) {
  static final Leaves NONE = new Leaves(Map.of());

  /** The numbers and strings of {@link Samples}, each of which occurs once. */
  private static final Pattern UNIQUE = Pattern.compile("-?\\d{7,}|text \\S+ ");

  private static final Map<Class<?>, RecordComponent[]> COMPONENTS = new ConcurrentHashMap<>();

  static Leaves of(Object whole) {
    Leaves leaves = new Leaves(new LinkedHashMap<>());
    leaves.add("", whole);
    return leaves;
  }

  /**
   * Requires that a change of a transport's input shows in its output. A number or a string must
   * arrive as it is. If both sides know a field's name, the change must arrive under that name.
   */
  static void requireCarried(
      String what, Leaves in, Leaves changedIn, Leaves out, Leaves changedOut) {
    Set<String> effects = out.differences(changedOut);

    for (String path : in.differences(changedIn)) {
      String value = changedIn.values.getOrDefault(path, "");
      Matcher unique = UNIQUE.matcher(value);
      String sought = unique.find() ? unique.group() : "";
      // A flag or an enum value can be recognized only by a change, which must not be inverted.
      if (in.values.isEmpty() && sought.isEmpty()) {
        continue;
      }
      Iterable<String> places =
          Iterables.filter(
              effects, effect -> changedOut.values.getOrDefault(effect, "").contains(sought));
      if (Iterables.all(
          places,
          place ->
              changedOut.isMisplaced(place, path)
                  || isInverse(value, changedOut.values.get(place)))) {
        throw new AssertionError(
            "%s: the field %s is '%s', which arrives %s\nthe input is %s"
                .formatted(
                    what,
                    path,
                    value,
                    Iterables.isEmpty(places) ? "nowhere" : "as " + places,
                    changedIn.values));
      }
    }
  }

  private static boolean isInverse(String flag, @Nullable String other) {
    return flag.equals("true")
        ? "false".equals(other)
        : flag.equals("false") && "true".equals(other);
  }

  private Set<String> differences(Leaves other) {
    Set<String> paths = new HashSet<>();
    values.forEach((path, value) -> {
      if (!value.equals(other.values.get(path))) {
        paths.add(path);
      }
    });
    paths.addAll(Sets.difference(other.values.keySet(), values.keySet()));
    return paths;
  }

  /** Whether the way to {@code effect} passes by a field that {@code cause} names. */
  private boolean isMisplaced(String effect, String cause) {
    for (String name : cause.substring(1).split("/", -1)) {
      if (!Character.isDigit(name.charAt(0)) && !(effect + "/").contains("/" + name + "/")) {
        for (int at = 0; at >= 0; at = effect.indexOf('/', at + 1)) {
          String field = effect.substring(0, at + 1) + name;
          if (values.keySet().stream()
              .anyMatch(path -> path.startsWith(field) && (path + "/").startsWith(field + "/"))) {
            return true;
          }
        }
      }
    }
    return false;
  }

  private void add(String path, @Nullable Object value) {
    switch (value) {
      case null -> {}
      case Bytes bytes -> values.put(path, bytes.toUtf8());
      case ByteString bytes -> values.put(path, bytes.toStringUtf8());
      case List<?> list -> {
        for (int i = 0; i < list.size(); i++) {
          // A list of enum values stands for flags with their names.
          add(
              child(
                  path,
                  list.get(i) instanceof EnumValueDescriptor flag
                      ? flag.getName()
                      : Integer.toString(i)),
              list.get(i));
        }
      }
      case Message message ->
          message.getDescriptorForType().getFields().stream()
              .filter(field -> !field.hasPresence() || message.hasField(field))
              .forEach(field -> add(child(path, field.getName()), message.getField(field)));
      case Record record -> {
        for (RecordComponent component :
            COMPONENTS.computeIfAbsent(record.getClass(), Class::getRecordComponents)) {
          try {
            add(child(path, component.getName()), component.getAccessor().invoke(record));
          } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot read " + component, e);
          }
        }
      }
      default -> values.put(path, value.toString());
    }
  }

  private static String child(String path, String name) {
    return path + "/" + name.replace("_", "").toLowerCase(Locale.ROOT);
  }
}
