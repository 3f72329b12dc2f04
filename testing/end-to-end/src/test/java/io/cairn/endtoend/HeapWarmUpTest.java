// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The launcher's figure for the warm-up must fit its size of the young generation. */
final class HeapWarmUpTest {
  private static final Pattern OLD_REGIONS = Pattern.compile("Old regions: (\\d+)->(\\d+)");

  /** The smallest young generation, one that does not divide 128 MB, and the largest. */
  @ParameterizedTest
  @ValueSource(strings = {"384M", "1G", "3G"})
  void collectorHasPromotedBeforeTheFirstRequest(String budget, @TempDir Path folder)
      throws Exception {
    Path file = folder.resolve("gc.log");
    try (ServerProcess _ =
        ServerProcess.startWithin(
            "export CAIRN_JAVA_OPTIONS=-Xlog:gc,gc+heap:file=" + file,
            folder.resolve("data"),
            "--memory-budget=" + budget)) {
      String log = Files.readString(file);

      assertThat(log).contains("Pause Full");
      assertThat(OLD_REGIONS.matcher(log.substring(log.indexOf("Pause Full"))).results())
          .as("a young collection that takes a region for old objects in:%n%s", log)
          .anyMatch(old -> Integer.parseInt(old.group(2)) > Integer.parseInt(old.group(1)));
    }
  }
}
