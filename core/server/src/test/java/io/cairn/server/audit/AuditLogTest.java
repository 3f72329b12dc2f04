// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.audit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.server.audit.AuditLog.Priority;
import io.cairn.server.audit.AuditRecord.Detail;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyRange;
import io.cairn.virtualtime.NamedLane;
import io.cairn.virtualtime.VirtualLog;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class AuditLogTest {
  private static final int QUEUE_BYTES = 1 << 20;

  /** Accepts {@code room} bytes, then behaves like a full disk. */
  private static final class SmallDisk extends OutputStream {
    private final ByteArrayOutputStream content = new ByteArrayOutputStream();
    private int room = Integer.MAX_VALUE;

    @Override
    public void write(int part) throws IOException {
      if (room == 0) {
        throw new IOException("No space left on device");
      }
      room--;
      content.write(part);
    }
  }

  private final List<Runnable> tasks = new ArrayList<>();
  private final SmallDisk disk = new SmallDisk();
  private final List<String> logged = new ArrayList<>();
  private final AuditLog log =
      new AuditLog(
          disk,
          new NamedLane("audit", tasks::add),
          new VirtualLog(event -> logged.add(event.level() + " " + event.text())),
          QUEUE_BYTES);

  private static AuditRecord record(String call, KeyRange keys) {
    return new AuditRecord(
        0, "ann", "127.0.0.1:1", call, List.of(new Detail("why", "\"because\"\n")), keys, "ok");
  }

  private static KeyRange key(String key) {
    return KeyRange.single(Bytes.utf8(key));
  }

  private List<String> lines() {
    return disk.content.toString(UTF_8).lines().toList();
  }

  @Test
  void recordIsOneLine() {
    log.add(record("Put", key("a")), Priority.USER);
    log.add(
        record("Range", new KeyRange(Bytes.of(new byte[] {(byte) 0xff}), KeyRange.ZERO)),
        Priority.USER);
    runTasks();

    assertThat(lines())
        .containsExactly(
            "{\"ts\":\"1970-01-01T00:00:00Z\",\"user\":\"ann\",\"remote\":\"127.0.0.1:1\","
                + "\"call\":\"Put\",\"why\":\"\\\"because\\\"\\n\",\"key\":\"a\",\"result\":\"ok\"}",
            "{\"ts\":\"1970-01-01T00:00:00Z\",\"user\":\"ann\",\"remote\":\"127.0.0.1:1\","
                + "\"call\":\"Range\",\"why\":\"\\\"because\\\"\\n\",\"key_base64\":\"/w==\","
                + "\"range_end\":\"\\u0000\",\"result\":\"ok\"}");
  }

  @Test
  void fullDiskLosesRecordsAndTheNextLineTellsHowMany() {
    disk.room = 10;
    log.add(record("Put", key("a")), Priority.USER);
    log.add(record("Put", key("b")), Priority.USER);
    runTasks();
    assertThat(logged).singleElement().asString().contains("ERROR cannot write the audit log");

    disk.room = Integer.MAX_VALUE;
    log.add(record("Put", key("c")), Priority.USER);
    runTasks();

    List<String> lines = lines();
    assertThat(lines).hasSize(3);
    assertThat(lines.get(1)).isEqualTo("{\"lost\":2}");
    assertThat(lines.get(2)).contains("\"key\":\"c\"");
  }

  @Test
  void recordsThatTheDiskIsTooSlowForAreDroppedAndCounted() {
    for (int i = 0; i < 10_000; i++) {
      log.add(record("Put", key("k".repeat(500))), Priority.ADMINISTRATION);
    }
    runTasks();

    int kept = lines().size() - 1;
    assertThat(kept * 500).isBetween(QUEUE_BYTES / 2, QUEUE_BYTES);
    assertThat(lines().getFirst()).isEqualTo("{\"lost\":" + (10_000 - kept) + "}");
    assertThat(logged)
        .singleElement()
        .asString()
        .contains("WARN the audit queue is full", Integer.toString(10_000 - kept));
  }

  @Test
  void refusalsAreLimitedInRateEvenIfTheDiskKeepsUp() throws IOException {
    for (int i = 0; i < 10_000; i++) {
      log.add(record("Put", key("a")), Priority.REFUSED);
      runTasks();
    }
    int burst = lines().size();
    log.add(
        new AuditRecord(1000, "", "", "a second later", List.of(), null, "no"), Priority.REFUSED);
    log.close();

    assertThat(burst).isBetween(500, 1000);
    assertThat(lines().get(burst)).isEqualTo("{\"lost\":" + (10_000 - burst) + "}");
    assertThat(lines().getLast()).contains("a second later");
  }

  @Test
  void rangesConcernThePrefixesThatTheyTouch() {
    List<Bytes> prefixes = List.of(Bytes.utf8("/shop/"));

    assertThat(AuditOptions.concerns(prefixes, key("/shop/a"))).isTrue();
    assertThat(AuditOptions.concerns(prefixes, key("/shop"))).isFalse();
    assertThat(AuditOptions.concerns(prefixes, KeyRange.ALL)).isTrue();
    assertThat(AuditOptions.concerns(prefixes, KeyRange.prefix(Bytes.utf8("/sh")))).isTrue();
    assertThat(AuditOptions.concerns(prefixes, KeyRange.prefix(Bytes.utf8("/shop/b")))).isTrue();
    assertThat(AuditOptions.concerns(prefixes, KeyRange.prefix(Bytes.utf8("/shops")))).isFalse();
    assertThat(AuditOptions.concerns(prefixes, KeyRange.from(Bytes.utf8("/t")))).isFalse();
    assertThat(AuditOptions.concerns(List.of(Bytes.EMPTY), key("x"))).isTrue();
  }

  private void runTasks() {
    List<Runnable> taken = List.copyOf(tasks);
    tasks.clear();
    taken.forEach(Runnable::run);
  }
}
