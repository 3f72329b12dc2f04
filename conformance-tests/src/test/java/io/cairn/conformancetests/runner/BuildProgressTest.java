// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.runner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectNestedClass;

import io.cairn.conformancetests.ModelBackend;
import io.cairn.conformancetests.StorageConformance;
import io.cairn.conformancetests.StorageFixture;
import java.util.ArrayList;
import java.util.List;
import java.util.ServiceLoader;
import org.junit.jupiter.api.Test;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

final class BuildProgressTest {
  /** Only the enclosing test runs this suite. */
  static final class Suite extends StorageConformance {
    @Override
    protected StorageFixture fixture() {
      return ModelBackend::new;
    }
  }

  @Test
  void buildShowsTheRulesAndTheWarningsOfTheStorageKitOnly() throws ClassNotFoundException {
    List<String> lines = new ArrayList<>();
    Class<?> upgrades = Class.forName(StorageConformance.class.getName() + "$Upgrades");

    LauncherFactory.create(
            LauncherConfig.builder().enableTestExecutionListenerAutoRegistration(false).build())
        .execute(
            LauncherDiscoveryRequestBuilder.request()
                .selectors(
                    selectNestedClass(List.of(Suite.class), upgrades),
                    selectClass("io.cairn.conformancetests.report.OptionsTest"))
                .build(),
            new BuildProgress(lines::add));

    assertThat(lines)
        .satisfiesExactly(
            line -> assertThat(line).contains("Suite"),
            line -> assertThat(line).contains("S14"),
            line -> assertThat(line).contains("not tried", "cairn.kept"));
    assertThat(ServiceLoader.load(TestExecutionListener.class))
        .hasAtLeastOneElementOfType(BuildProgress.class);
  }
}
