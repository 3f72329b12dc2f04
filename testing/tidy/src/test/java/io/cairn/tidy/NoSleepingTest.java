// SPDX-License-Identifier: Apache-2.0
package io.cairn.tidy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.Location;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** The one rule for the tests' classes. ArchUnit reads only those that can break it. */
final class NoSleepingTest {
  @Test
  void testsKeepTheRule() {
    var found = new AtomicInteger();
    var suspects =
        Product.testClasses(location -> {
          found.incrementAndGet();
          return maySleep(location);
        });

    assertThat(found).hasPositiveValue();
    CodeRules.NO_SLEEPING_TESTS.allowEmptyShould(true).check(suspects);
  }

  @Test
  void classThatSleepsIsRead() {
    var suspects =
        new ClassFileImporter()
            .withImportOption(NoSleepingTest::maySleep)
            .importPackages("planted");

    assertThat(CodeRules.NO_SLEEPING_TESTS.evaluate(suspects).hasViolation()).isTrue();
  }

  /** A class file contains the name of each method that it calls. */
  private static boolean maySleep(Location classFile) {
    try {
      String content = Files.readString(Path.of(classFile.asURI()), ISO_8859_1);
      return CodeRules.SLEEPS.values().stream().flatMap(Set::stream).anyMatch(content::contains);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
