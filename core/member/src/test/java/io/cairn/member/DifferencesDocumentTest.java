// SPDX-License-Identifier: Apache-2.0
package io.cairn.member;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The list of differences from etcd has a row for each start that a member refuses. */
final class DifferencesDocumentTest {
  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.MATCH_ALL, names = "REFUSE_.*")
  void refusalHasARow(StartAction refusal) throws IOException {
    String words = wordsOfRow(refusal);

    assertThat(Files.readAllLines(Path.of("../../docs/reference/differences.md")))
        .anyMatch(line -> line.startsWith("|") && line.contains(words), words);
  }

  private static String wordsOfRow(StartAction refusal) {
    return switch (refusal) {
      case REFUSE_OTHER_BACKEND, REFUSE_OTHER_CONSENSUS -> "another `--backend` or `--consensus`";
      case REFUSE_MISSING_LOG -> "a database but no log";
      case REFUSE_MISSING_STORE -> "the schema has no store";
      case REFUSE_OVERWRITE -> "names a schema that has one";
      case REFUSE_EMPTY_SURVIVOR -> "`--force-new-cluster` on an empty directory";
      case REFUSE_OTHER_DIRECTORY -> "an ignored setting names another";
      case REFUSE_SECOND_STORE -> "the first member of a grown cluster";
      case REFUSE_SEPARATE_STORE -> "restored as a cluster of one";
      case REFUSE_SUPERSEDED -> "a removed member returns";
      case REFUSE_FORKED -> "two members were forced";
      case REFUSE_FORCE_AGAIN -> "was refused at an earlier start";
      case REFUSE_FORCE_ELSEWHERE -> "after the directory or the peer URL has changed";
      case REFUSE_OUSTED_SURVIVOR -> "knows of another takeover";
      case REFUSE_UNLISTED_SURVIVOR, REFUSE_UNFINISHED_REJOIN -> "has not finished joining";
      case REFUSE_SEPARATE_SURVIVOR -> "`--force-new-cluster` on a restored member";
      default -> throw new AssertionError("describe " + refusal + " in differences.md, and here");
    };
  }
}
