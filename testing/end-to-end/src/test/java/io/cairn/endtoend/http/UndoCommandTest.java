// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.endtoend.Eventually;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The rules of an undo, for an operator who pastes the commands that the output offers. */
@Tag("slow")
final class UndoCommandTest extends UndoRules {
  private final List<UndoRun> runs = new ArrayList<>();

  @Test
  void listOffersTheWholeDeletionOfANamespaceOnceItIsGone() {
    put(ALIVE, "namespaces/shop", "pods/shop/retired", "pods/shop/web", "pods/other/web");
    delete("pods/shop/retired");
    put(TERMINATING, "namespaces/shop");
    assertThat(previewDeletions(Long.toString(delete("pods/")), "shop"))
        .contains("still terminating");
    put(TERMINATING, "namespaces/shop");
    delete("namespaces/");

    undo("--namespace shop").follow("To preview").follow("To write").succeeded();

    assertThat(keys()).isEqualTo(Map.of("namespaces/shop", ALIVE, "pods/shop/web", ALIVE));
  }

  @Test
  void previewOffersToTakeBackAMark() {
    put(ALIVE, RELEASE, "pod", "other");
    put(UNINSTALLING, RELEASE);
    long accident = delete("pod");
    put(UNINSTALLED, RELEASE);
    put("newer", "other");

    undo("--deleted " + accident).follow("such a mark").follow("To write").succeeded();

    assertThat(keys()).isEqualTo(Map.of(RELEASE, ALIVE, "other", "newer"));
  }

  @Test
  void timeJustBeforeAChangeTakesItBack() throws Exception {
    Eventually.holds(
        "the member knows the times of the last seconds",
        Duration.ofMinutes(1),
        () -> undo("--at " + Instant.now().minusSeconds(5)).exitCode() == 0);
    Instant before = Instant.now();
    put("accident", "key");

    undo("--remove-new --at " + before).follow("To write").succeeded();

    assertThat(keys()).isEmpty();
  }

  @Test
  void revisionsOutsideTheHistoryAreRefused() {
    put("x", "key");
    long accident = delete("");
    store.compact(accident);

    assertThat(undo("--deleted " + accident).output()).contains("Error", "compacted", "--backup");
    assertThat(undo("--deleted " + (accident + 1)).output()).contains("Error", "ends at revision");
  }

  @Test
  void recordSurvivesATornLineAndNoOtherFileIsTakenForOne() throws Exception {
    put("x", "key");
    String apply = "--deleted " + delete("") + " --apply --record ";
    Path other = Files.writeString(directory.resolve("other"), "precious");
    Path record = directory.resolve("record");
    assertThat(undo(apply + other).exitCode()).isOne();
    assertThat(other).hasContent("precious");
    UndoRun written = undo(apply + record).succeeded();
    assertThat(keys()).hasSize(1);
    Files.writeString(record, "a2V5 0 1", StandardOpenOption.APPEND);

    written.follow("taking back").follow("To write").succeeded();

    assertThat(keys()).isEmpty();
  }

  @Test
  void reversalNeverChangesItsRecord() throws Exception {
    put("x", "key");
    Path record = directory.resolve("copied");
    UndoRun written = undo("--deleted " + delete("") + " --apply --record " + record).succeeded();
    String copied = Files.readString(record).replace("\n", "\r\n").strip();

    Files.writeString(record, "");
    assertThat(written.follow("taking back").output()).contains("Error", "empty");
    assertThat(record).isEmptyFile();
    Files.writeString(record, copied);
    written.follow("taking back").follow("To write").succeeded();

    assertThat(Files.readString(record)).isEqualTo(copied);
    assertThat(keys()).isEmpty();
  }

  @Test
  void compactedRowOfPutsIsRevertedFromABackupAndReversed() {
    overwriteFlags();
    Map<String, String> damaged = keys();
    Path backup = directory.resolve("puts.db");
    UndoRun.of(server, directory, "snapshot save " + backup).succeeded();
    store.compact(store.put("/elsewhere", ""));

    UndoRun written = undo("--list --backup " + backup).follow("To revert").follow("To write");

    assertOnlyTheFlagsAreReverted();
    written.succeeded().follow("taking back").follow("To write").succeeded();
    assertThat(keys()).isEqualTo(damaged);
  }

  @Test
  void backupFromTheMidstOfAnAccidentSaysWhereTheRestIs() {
    put("x", "a", "b", "c");
    long first = delete("a");
    long second = delete("b");
    Path backup = directory.resolve("midst.db");
    UndoRun.of(server, directory, "snapshot save " + backup).succeeded();
    assertThat(undo("--deleted " + second).succeeded().output()).doesNotContain("lack the end");
    store.compact(delete("c"));
    assertThat(undo("--deleted " + first + " --backup " + backup).succeeded().output())
        .doesNotContain("lack the end");

    UndoRun preview = undo("--list --backup " + backup).follow("To preview");

    assertThat(preview.output())
        .contains("lack the end", "--backup alone", "rates of these changes are unknown")
        .doesNotContain("Narrower");
    preview.follow("To write").succeeded();
    undo("--backup " + backup).follow("To write").succeeded();
    assertThat(keys()).containsOnlyKeys("a", "b", "c");
  }

  @Test
  void jsonHasTheSurroundings() {
    put("x", "a", "b");
    long early = delete("a");

    assertThat(undo("-w json --deleted " + delete("b")).succeeded().output())
        .contains("\"before\":[{\"first_revision\":" + early, "\"deleted_earlier\":{\"count\":1");
  }

  @Override
  String previewRowOfPuts(long revision) {
    UndoRun list = undo("");
    assertThat(list.output())
        .contains("20  --rev %d --until %d --revert-changed".formatted(revision - 1, revision));
    return see(list.follow("To revert"));
  }

  @Override
  String widen(boolean isEarlier) {
    return see(runs.getLast().follow(isEarlier ? "Wider.*before" : "Wider.*after"));
  }

  @Override
  String narrow() {
    return see(runs.getLast().follow("Narrower"));
  }

  @Override
  String previewDeletions(String revisions, String namespace) {
    return see(
        undo("--deleted " + revisions + (namespace.isEmpty() ? "" : " --namespace " + namespace)));
  }

  @Override
  String previewState(long revision, boolean isExact) {
    return see(undo("--rev " + revision + (isExact ? " --revert-changed --remove-new" : "")));
  }

  @Override
  String write() {
    UndoRun run = runs.getLast().follow("To write");
    assertThat(run.exitCode())
        .as("%s", run.output())
        .isEqualTo(run.output().matches("(?s).*(Refused|incomplete).*") ? 1 : 0);
    return see(run);
  }

  @Override
  String resume() {
    return see(runs.getLast().follow("To continue").succeeded());
  }

  @Override
  String previewReversal() {
    return see(runs.getLast().follow("taking back").succeeded());
  }

  private UndoRun undo(String options) {
    return UndoRun.of(server, directory, "undo " + prefix + " " + options);
  }

  private String see(UndoRun run) {
    runs.add(run);
    return run.output();
  }
}
