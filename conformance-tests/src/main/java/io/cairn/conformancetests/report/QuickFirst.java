// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.report;

import java.util.Comparator;
import org.junit.jupiter.api.ClassDescriptor;
import org.junit.jupiter.api.ClassOrderer;
import org.junit.jupiter.api.ClassOrdererContext;
import org.junit.jupiter.api.Tag;

/** Orders test classes: single rules by number, then random histories, then slow tests. */
final class QuickFirst implements ClassOrderer {
  private static final int UNNUMBERED = 0;
  private static final int HISTORIES = 1000;

  @Override
  public void orderClasses(ClassOrdererContext context) {
    context.getClassDescriptors().sort(Comparator.comparingInt(QuickFirst::rank));
  }

  private static int rank(ClassDescriptor type) {
    if (type.findRepeatableAnnotations(Tag.class).stream()
        .anyMatch(tag -> tag.value().equals("slow"))) {
      return HISTORIES + 1;
    }
    return type.findAnnotation(TestsRule.class)
        .map(rule -> rule.value()[0])
        .map(id -> id.matches("[A-Z]\\d\\d?") ? Integer.parseInt(id.substring(1)) : HISTORIES)
        .orElse(UNNUMBERED);
  }
}
