// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.disk;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * A completed system call, as {@code strace -f -xx} prints it.
 *
 * <p>{@code begun} and {@code ended} are the numbers of the lines that record the call's start and
 * end. strace suspends the thread while recording, so the call takes effect between these lines.
 *
 * @param plain the arguments other than quoted strings
 * @param quoted the quoted strings
 * @param result the return value; negative if the call failed
 * @param injected whether strace made up the result, and did not execute the call
 */
record SystemCall(
    String thread,
    String name,
    List<String> plain,
    List<byte[]> quoted,
    long result,
    boolean injected,
    long begun,
    long ended) {
  private static final String UNFINISHED = " <unfinished ...>";
  private static final String RESUMED = " resumed>";
  private static final String CLOSE = "close(";

  private record Begun(String text, long line) {}

  /**
   * Reads a recording. Calls are reported in the order of their completion, except that a close is
   * reported when it begins.
   */
  static void readAll(Path record, Consumer<SystemCall> calls) throws IOException {
    Map<String, Begun> unfinished = new LinkedHashMap<>();
    long number = 0;
    try (BufferedReader lines = Files.newBufferedReader(record, ISO_8859_1)) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        number++;
        int space = line.indexOf(' ');
        String thread = line.substring(0, Math.max(0, space));
        String text = line.substring(space + 1).stripLeading();
        long begun = number;
        if (text.startsWith("<... ")) {
          Begun first = unfinished.remove(thread);
          int rest = text.indexOf(RESUMED);
          if (first == null || rest < 0) {
            throw new IOException("line %d ends a call that did not begin".formatted(number));
          }
          begun = first.line();
          text = first.text() + text.substring(rest + RESUMED.length());
          if (text.startsWith(CLOSE)) {
            continue;
          }
        } else if (text.endsWith(UNFINISHED)) {
          text = text.substring(0, text.length() - UNFINISHED.length());
          unfinished.put(thread, new Begun(text, number));
          if (text.startsWith(CLOSE)) {
            // Report a close() call as soon as it begins, because another thread may reuse the
            // descriptor before close() returns.
            calls.accept(
                parse(
                    thread, text + ") = 0", CLOSE.length() - 1, text.length() + 1, begun, number));
          }
          continue;
        }
        int open = text.indexOf('(');
        int end = text.lastIndexOf(" = ");
        if (open > 0 && end > open && text.charAt(0) >= 'a' && text.charAt(0) <= 'z') {
          calls.accept(parse(thread, text, open, end, begun, number));
        }
      }
    }
  }

  private static SystemCall parse(
      String thread, String text, int open, int end, long begun, long ended) {
    StringBuilder plain = new StringBuilder();
    List<byte[]> quoted = new ArrayList<>();
    int at = open + 1;
    int close = text.lastIndexOf(')', end);
    while (at < close) {
      int quote = text.indexOf('"', at);
      if (quote < 0 || quote >= close) {
        plain.append(text, at, close);
        break;
      }
      plain.append(text, at, quote);
      int closing = text.indexOf('"', quote + 1);
      quoted.add(bytes(text, quote + 1, closing));
      at = closing + 1;
    }
    String result = text.substring(end + 3).split(" ", 2)[0];
    return new SystemCall(
        thread,
        text.substring(0, open),
        Arrays.stream(plain.toString().split(",", -1)).map(String::strip).toList(),
        quoted,
        result.equals("?") ? -1 : Long.decode(result),
        text.endsWith("(INJECTED)"),
        begun,
        ended);
  }

  /**
   * Decodes a string in the strace output, where every byte is a hex escape such as {@code \x41}.
   */
  private static byte[] bytes(String text, int from, int to) {
    byte[] bytes = new byte[(to - from) / 4];
    for (int i = 0; i < bytes.length; i++) {
      int at = from + 4 * i;
      bytes[i] =
          (byte)
              (HexFormat.fromHexDigit(text.charAt(at + 2)) << 4
                  | HexFormat.fromHexDigit(text.charAt(at + 3)));
    }
    return bytes;
  }

  /** Parses the unquoted argument at {@code position} as a number. */
  long number(int position) {
    return Long.decode(plain.get(position));
  }

  /** The numeric argument at {@code position}, counted from the end. */
  long numberFromEnd(int position) {
    return number(plain.size() - 1 - position);
  }

  boolean says(String flag) {
    return plain.stream().anyMatch(argument -> List.of(argument.split("\\|", -1)).contains(flag));
  }

  Path path(int position) {
    return Path.of(new String(quoted.get(position), UTF_8)).normalize();
  }

  /** Returns the content of all quoted arguments, concatenated. */
  byte[] data() {
    if (quoted.size() == 1) {
      return quoted.getFirst();
    }
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    quoted.forEach(all::writeBytes);
    return all.toByteArray();
  }
}
