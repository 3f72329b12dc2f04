// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.List;

/**
 * Writes log lines to systemd's journal with the syslog priority that matches each line's log
 * level, so that {@code journalctl -p warning} works. Lines that the journal rejects go to {@code
 * fallback}.
 */
public final class JournalOutput extends OutputStream {
  /** The socket of the journal's native protocol. */
  public static final String SOCKET = "/run/systemd/journal/socket";

  /** The level markers at the start of a line, and their syslog(3) priorities. */
  private static final List<Priority> PRIORITIES =
      List.of(
          new Priority("debug", 7),
          new Priority("warn", 4),
          new Priority("error", 3),
          new Priority("fatal", 2));

  private static final int INFORMATION = 6;

  /**
   * Only this many bytes at the start of a line are searched for the log level. The level precedes
   * any user-supplied text.
   */
  private static final int HEAD_BYTES = 80;

  private final String socket;
  private final OutputStream fallback;

  private record Priority(String level, int number) {}

  public JournalOutput(String socket, OutputStream fallback) {
    this.socket = socket;
    this.fallback = fallback;
  }

  @Override
  public void write(int part) throws IOException {
    fallback.write(part); // The log writes whole lines.
  }

  @Override
  public void write(byte[] line) throws IOException {
    try {
      LocalDatagram.send(socket, entry(line));
    } catch (IOException e) {
      fallback.write(line);
    }
  }

  private static byte[] entry(byte[] line) {
    int end = line.length > 0 && line[line.length - 1] == '\n' ? line.length - 1 : line.length;
    ByteArrayOutputStream entry = new ByteArrayOutputStream(end + HEAD_BYTES);
    entry.writeBytes(
        ("SYSLOG_IDENTIFIER=cairn\nPRIORITY=" + priority(line) + "\nMESSAGE=").getBytes(UTF_8));
    entry.write(line, 0, end); // The line contains no newline, so it cannot start another field.
    entry.write('\n');
    return entry.toByteArray();
  }

  private static int priority(byte[] line) {
    String head = new String(Arrays.copyOf(line, Math.min(line.length, HEAD_BYTES)), UTF_8);
    return PRIORITIES.stream()
        .filter(each ->
            head.startsWith("{\"level\":\"" + each.level())
                || head.contains("\t" + each.level() + "\t"))
        .findFirst()
        .map(Priority::number)
        .orElse(INFORMATION);
  }
}
