// SPDX-License-Identifier: Apache-2.0
package io.cairn.tidy;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMember;
import com.tngtech.archunit.lang.ArchRule;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/**
 * Every rule holds in the product, and every rule detects the violations that were planted against
 * it.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ArchitectureTest {
  static final List<Row> PRODUCT_RULES =
      List.of(
          new Row("BACKENDS_HIDE_THEIR_INSIDES", ModuleRules.BACKENDS_HIDE_THEIR_INSIDES),
          new Row("CONSENSUS_KNOWS_NO_TRANSPORT", ModuleRules.CONSENSUS_KNOWS_NO_TRANSPORT),
          new Row("CONSTRUCTOR_INJECTION_ONLY", CodeRules.CONSTRUCTOR_INJECTION_ONLY),
          new Row("CORE_IS_A_PURE_FUNCTION", CodeRules.CORE_IS_A_PURE_FUNCTION),
          new Row("FLOORS_DEPEND_DOWNWARD", ModuleRules.FLOORS_DEPEND_DOWNWARD),
          new Row("MODULES_PROVIDE_ONLY_PLUGINS", ModuleRules.MODULES_PROVIDE_ONLY_PLUGINS),
          new Row("NO_JAVAX_INJECT", CodeRules.NO_JAVAX_INJECT),
          new Row("NO_PACKAGE_CYCLES", ModuleRules.NO_PACKAGE_CYCLES),
          new Row("NO_STANDARD_STREAMS", CodeRules.NO_STANDARD_STREAMS),
          new Row("ONE_PLACE_BUILDS_STATUSES", CodeRules.ONE_PLACE_BUILDS_STATUSES),
          new Row("ONLY_ASSEMBLERS_NAME_PLUGINS", ModuleRules.ONLY_ASSEMBLERS_NAME_PLUGINS),
          new Row("OUTSIDE_ONLY_THROUGH_ENVIRONMENT", CodeRules.OUTSIDE_ONLY_THROUGH_ENVIRONMENT),
          new Row("PLUGINS_KNOW_ONLY_THE_SPI", ModuleRules.PLUGINS_KNOW_ONLY_THE_SPI),
          new Row("SPI_IS_SELF_CONTAINED", ModuleRules.SPI_IS_SELF_CONTAINED),
          new Row("SPI_STATES_ITS_THREADING", ModuleRules.SPI_STATES_ITS_THREADING));

  static final List<Row> RULES =
      Stream.concat(
              PRODUCT_RULES.stream(),
              Stream.of(new Row("NO_SLEEPING_TESTS", CodeRules.NO_SLEEPING_TESTS)))
          .toList();

  private final JavaClasses mainClasses = Product.mainClasses();
  private final JavaClasses plantedClasses = Product.plantedClasses();

  record Row(String name, ArchRule rule) {
    @Override
    public String toString() {
      return name;
    }
  }

  @ParameterizedTest(name = "{0}")
  @FieldSource("PRODUCT_RULES")
  void productKeepsTheRule(Row row) {
    // The check also fails if no class matches, as when a package is renamed without updating the
    // rule.
    row.rule().check(mainClasses);
  }

  @ParameterizedTest(name = "{0}")
  @FieldSource("RULES")
  void ruleReportsWhatIsPlantedAgainstIt(Row row) {
    List<String> planted = plantedAgainst(row.name());

    String report =
        String.join("\n", row.rule().evaluate(plantedClasses).getFailureReport().getDetails());

    assertThat(planted).as("classes and members that say @Breaks(\"%s\")", row.name()).isNotEmpty();
    assertThat(report).contains(planted);
  }

  @Test
  void everyRuleIsListed() {
    List<String> declared =
        Stream.of(ModuleRules.class, CodeRules.class)
            .flatMap(holder -> Arrays.stream(holder.getDeclaredFields()))
            .filter(field -> ArchRule.class.isAssignableFrom(field.getType()))
            .map(Field::getName)
            .toList();

    assertThat(RULES).extracting(Row::name).containsExactlyInAnyOrderElementsOf(declared);
  }

  private List<String> plantedAgainst(String rule) {
    List<String> found = new ArrayList<>();
    for (JavaClass type : plantedClasses) {
      if (breaks(type.tryGetAnnotationOfType(Breaks.class), rule)) {
        found.add(type.getName());
      }
      for (JavaMember member : type.getMembers()) {
        if (breaks(member.tryGetAnnotationOfType(Breaks.class), rule)) {
          found.add(member.getFullName());
        }
      }
    }
    return found;
  }

  private static boolean breaks(Optional<Breaks> stated, String rule) {
    return stated.map(breaks -> List.of(breaks.value()).contains(rule)).orElse(false);
  }
}
