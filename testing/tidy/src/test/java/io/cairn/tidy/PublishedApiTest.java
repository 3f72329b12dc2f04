// SPDX-License-Identifier: Apache-2.0
package io.cairn.tidy;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.mapping;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class PublishedApiTest {
  private static final SortedSet<JavaClass> STABLE = PublishedApi.classes();

  @Test
  void manualAndExamplesReachNoInternalClass() {
    assertThat(STABLE).extracting(JavaClass::getSimpleName).contains("EmbeddedServer", "Cursor");
    assertThat(STABLE).filteredOn(type -> !PublishedApi.isPublishable(type)).isEmpty();
  }

  /** What only Cairn's own modules use belongs in the module {@code internal}. */
  @Test
  void spiHoldsOnlyContracts() {
    assertThat(PublishedApi.straysOfSpi(STABLE)).isEmpty();
  }

  @Test
  void classThatNoContractNeedsIsReported() {
    List<JavaClass> withoutFiles =
        STABLE.stream().filter(type -> !type.getPackageName().endsWith(".storage.files")).toList();

    assertThat(PublishedApi.straysOfSpi(withoutFiles))
        .extracting(JavaClass::getSimpleName)
        .contains("DirectoryLock");
  }

  @Test
  void manualListsTheStableClasses() throws IOException {
    Path page = SourceTree.ofThisBuild().root().resolve("docs/reference/stable-classes.md");
    String text = Files.readString(page);
    String head = "|---|---|\n";
    StringBuilder expected = new StringBuilder(text.substring(0, text.indexOf(head)) + head);
    STABLE.stream()
        .collect(
            groupingBy(
                JavaClass::getPackageName,
                TreeMap::new,
                mapping(JavaClass::getSimpleName, joining("`, `"))))
        .forEach((name, types) -> expected.append("| `%s` | `%s` |\n".formatted(name, types)));
    if (Boolean.getBoolean("docs.update")) {
      Files.writeString(page, expected);
    }

    assertThat(page)
        .as("to regenerate it: ./build test tidy PublishedApiTest -Ddocs.update=true")
        .hasContent(expected.toString());
  }
}
