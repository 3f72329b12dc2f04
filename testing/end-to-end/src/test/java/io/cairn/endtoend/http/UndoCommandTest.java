// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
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
