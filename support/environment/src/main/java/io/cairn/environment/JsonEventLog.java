// SPDX-License-Identifier: Apache-2.0
package io.cairn.environment;

import io.cairn.internal.AdjustableLog;
import io.cairn.internal.JsonString;
import io.cairn.spi.environment.ThreadSafe;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Writes events as lines, in the two forms of etcd's logs: JSON objects with the keys {@code
 * level}, {@code ts}, {@code caller}, {@code msg} and then the event's fields, or the same values
 * as tab-separated columns.
 *
 * <p>Messages are sampled, so that a repeated failure does not fill the disk. In each second, the
 * first hundred occurrences of a message are written, and then every hundredth.
 */
@ThreadSafe
public final class JsonEventLog implements AdjustableLog {
  /** The format of a log line. */
  public enum Form {
    /** One JSON object. */
    JSON,
    /** Tab-separated columns. */
    CONSOLE
  }

  private static final int PER_SECOND_MAX = 100;
  private static final int MESSAGES_COUNTED_MAX = 1000;
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSSSSSX", Locale.ROOT);
  private static final DateTimeFormatter TIME_WITH_OFFSET =
      DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSSSSSxx", Locale.ROOT);
  private static final StackWalker STACK = StackWalker.getInstance();

  private final List<OutputStream> outputs;
  private final Form form;

  // The minimum level, which operators can change. After a change, each thread may still filter one
  // event by the old level.
  private volatile Level least;

  // Counts the occurrences of each message. The map is cleared every second, which bounds its size.
  // Guarded by this.
  private final Map<String, Integer> counts = new HashMap<>();
  private long countedSecond;

  /**
   * Creates a log that writes each event to every output. The parameter {@code least} is the
   * minimum level. The caller closes the outputs.
   */
  public JsonEventLog(List<OutputStream> outputs, Level least, Form form) {
    this.outputs = List.copyOf(outputs);
    this.least = least;
    this.form = form;
  }

  @Override
  public void setLevel(Level least) {
    this.least = least;
  }

  @Override
  public boolean writes(Level level) {
    return level.compareTo(least) >= 0;
  }

  @Override
  public void log(Level level, String message, Field... fields) {
    if (!writes(level)) {
      return;
    }
    Instant now = Instant.now();
    String caller = STACK.walk(frames -> caller(frames.iterator()));
    String line =
        switch (form) {
          case JSON -> json(level, now, caller, message, fields);
          case CONSOLE -> console(level, now, caller, message, fields);
        };
    // etcd's API accepts a password in the URL of a member, and many events name those URLs.
    line = TypedText.withoutUrlPasswords(line);
    write(level, message, now.getEpochSecond(), line.getBytes(StandardCharsets.UTF_8));
  }

  @SuppressWarnings("EmptyCatch") // See the catch block.
  private synchronized void write(Level level, String message, long second, byte[] line) {
    if (second != countedSecond || counts.size() > MESSAGES_COUNTED_MAX) {
      countedSecond = second;
      counts.clear();
    }
    int count = counts.merge(level + message, 1, Integer::sum);
    if (count > PER_SECOND_MAX && count % PER_SECOND_MAX != 0) {
      return;
    }
    for (OutputStream output : outputs) {
      try {
        output.write(line);
        output.flush();
      } catch (IOException e) {
        // Ignore the failure, which cannot be logged. The member must keep running even if the
        // log's reader has gone away.
      }
    }
  }

  private static String caller(java.util.Iterator<StackWalker.StackFrame> frames) {
    while (frames.hasNext()) {
      StackWalker.StackFrame frame = frames.next();
      if (!frame.getClassName().endsWith("EventLog")) {
        String inPackage = packageOf(frame.getClassName());
        String directory = inPackage.substring(inPackage.lastIndexOf('.') + 1);
        return directory + "/" + frame.getFileName() + ":" + frame.getLineNumber();
      }
    }
    return "cairn/unknown:0";
  }

  private static String packageOf(String className) {
    int dot = className.lastIndexOf('.');
    return dot < 0 ? "cairn" : className.substring(0, dot);
  }

  private static String json(
      Level level, Instant now, String caller, String message, Field[] fields) {
    StringBuilder out = new StringBuilder(200);
    out.append("{\"level\":\"")
        .append(level.name().toLowerCase(Locale.ROOT))
        .append("\",\"ts\":\"");
    out.append(time(now)).append("\",\"caller\":");
    out.append(JsonString.quote(caller));
    out.append(",\"msg\":");
    out.append(JsonString.quote(message));
    for (Field field : fields) {
      out.append(',');
      out.append(JsonString.quote(key(field.name())));
      out.append(':');
      appendValue(out, field.value());
    }
    return out.append("}\n").toString();
  }

  /** Most parsers keep the last of two equal keys, so a field must not repeat a fixed one. */
  private static String key(String field) {
    return switch (field) {
      case "level", "ts", "caller", "msg" -> "field-" + field;
      default -> field;
    };
  }

  private static String console(
      Level level, Instant now, String caller, String message, Field[] fields) {
    StringBuilder out = new StringBuilder(200);
    out.append(time(now)).append('\t').append(level.name().toLowerCase(Locale.ROOT)).append('\t');
    out.append(caller).append('\t').append(message.replace('\n', ' '));
    char separator = '{';
    for (Field field : fields) {
      out.append(separator == '{' ? "\t{" : ", ");
      separator = ',';
      out.append(JsonString.quote(field.name()));
      out.append(": ");
      appendValue(out, field.value());
    }
    return out.append(fields.length == 0 ? "\n" : "}\n").toString();
  }

  private static String time(Instant now) {
    var local = now.atZone(ZoneId.systemDefault());
    return (local.getOffset().getTotalSeconds() == 0 ? TIME : TIME_WITH_OFFSET).format(local);
  }

  private static void appendValue(StringBuilder out, Object value) {
    switch (value) {
      case Number number -> out.append(number);
      case Boolean flag -> out.append(flag);
      case List<?> list -> {
        out.append('[');
        for (int i = 0; i < list.size(); i++) {
          if (i > 0) {
            out.append(',');
          }
          appendValue(out, list.get(i));
        }
        out.append(']');
      }
      case Throwable failure -> out.append(JsonString.quote(trace(failure)));
      default -> out.append(JsonString.quote(value.toString()));
    }
  }

  private static String trace(Throwable failure) {
    StringWriter text = new StringWriter();
    failure.printStackTrace(new PrintWriter(text));
    return text.toString().stripTrailing();
  }
}
