// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.report;

import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import io.cairn.conformancetests.internal.UsedOptions;
import io.cairn.spi.plugin.PluginDescriptor;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.ClassOrderer;
import org.junit.platform.launcher.LauncherDiscoveryRequest;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/**
 * Runs a kit's suites on one implementation (the subject), and reports the outcome of each rule.
 *
 * <p>The suites get the {@link #given} values as constructor parameters; see {@link Given}. Not
 * thread-safe.
 */
public final class Examination {
  /** Ends the latest run early. Written by its thread, and read when the process exits. */
  private static volatile @Nullable Supplier<Report> unfinished;

  private final Catalogue catalogue;
  private final String subject;
  private final Map<Class<?>, Object> given = new LinkedHashMap<>();
  private final Map<String, String> parameters = new LinkedHashMap<>();
  private final Map<String, String> explained = new LinkedHashMap<>();
  private Consumer<String> progress = line -> {};
  private Consumer<String> steps = line -> {};

  /**
   * Creates an examination. {@code subject} describes the tested implementation in the report, for
   * example {@code backend 'toy' in toy.jar}.
   */
  public Examination(Catalogue catalogue, String subject) {
    this.catalogue = catalogue;
    this.subject = subject;
    String version = Examination.class.getPackage().getImplementationVersion();
    parameters.put("Cairn version", Objects.requireNonNullElse(version, "development build"));
    parameters.put("SPI version", Integer.toString(PluginDescriptor.SPI_VERSION));
    parameters.put(
        "platform",
        "%s %s %s, Java %s (%s)"
            .formatted(
                System.getProperty("os.name"),
                System.getProperty("os.version"),
                System.getProperty("os.arch"),
                Runtime.version(),
                System.getProperty("java.vendor")));
  }

  /** Passes {@code value} to suites that have a constructor parameter of exactly this type. */
  public <T> Examination given(Class<T> type, T value) {
    given.put(type, value);
    return this;
  }

  /** Adds a parameter of the run to the report, such as the address of a server. */
  public Examination parameter(String name, String value) {
    parameters.put(name, value);
    return this;
  }

  /** Adds the tested implementation's capabilities to the report. */
  public Examination capabilities(List<String> names) {
    return parameter(Report.CAPABILITIES, names.isEmpty() ? "none" : String.join(", ", names));
  }

  /**
   * Declares that the tested implementation is known to deviate from a rule. A failure of that rule
   * then does not affect the verdict.
   *
   * @throws IllegalArgumentException if the catalogue does not have the rule
   */
  public Examination explain(String rule, String why) {
    if (catalogue.findRule(rule).isEmpty()) {
      throw new IllegalArgumentException("kit " + catalogue.kit() + " has no rule '" + rule + "'");
    }
    explained.put(rule, why);
    return this;
  }

  /** Reports each failure to {@code listener} immediately, on the test's thread. */
  public Examination telling(Consumer<String> listener) {
    progress = listener;
    return this;
  }

  /** Reports the start of each test class to {@code listener}, on the test's thread. */
  public Examination tellingSteps(Consumer<String> listener) {
    steps = listener;
    return this;
  }

  /** Runs all tests of these classes, one after the other. */
  public Report run(List<Class<?>> suites) {
    Instant began = Instant.now();
    long start = System.nanoTime();
    RuleListener listener = new RuleListener(catalogue, explained, progress, steps);
    LauncherDiscoveryRequest request =
        LauncherDiscoveryRequestBuilder.request()
            .selectors(suites.stream().map(suite -> selectClass(suite)).toList())
            // Ignore the caller's JUnit settings, which could skip the kit's tests or run them in
            // parallel.
            .enableImplicitConfigurationParameters(false)
            .configurationParameter(
                ClassOrderer.DEFAULT_ORDER_PROPERTY_NAME, QuickFirst.class.getName())
            .build();
    LauncherConfig config =
        LauncherConfig.builder()
            .enableTestExecutionListenerAutoRegistration(false)
            .enableLauncherSessionListenerAutoRegistration(false)
            .enablePostDiscoveryFilterAutoRegistration(false)
            .addTestExecutionListeners(listener)
            .build();
    try (UsedOptions used = UsedOptions.record();
        LauncherSession session = LauncherFactory.openSession(config)) {
      given.forEach((type, value) -> Given.put(session.getStore(), type, value));
      Given.put(session.getStore(), RuleListener.class, listener);
      Supplier<Report> report =
          () ->
              new Report(
                      catalogue.kit(),
                      subject,
                      Level.ofThisRun(),
                      parameters,
                      began,
                      Duration.ofNanos(System.nanoTime() - start),
                      listener.results(),
                      listener.strays())
                  .withParameters(used.parameters());
      unfinished =
          () -> {
            listener.giveUp();
            return report.get().withParameters(Map.of(Report.STOPPED, "before its end"));
          };
      session.getLauncher().execute(request);
      return report.get();
    } finally {
      if (!RuleListener.isExiting()) {
        unfinished = null;
      }
    }
  }

  /**
   * Returns what the running examination has found, if there is one. Call this only from a shutdown
   * hook. The rules whose tests have not finished count as not tested.
   */
  public static Optional<Report> findUnfinishedReport() {
    return Optional.ofNullable(unfinished).map(Supplier::get);
  }

  /** Runs all tests of these classes, one after the other. */
  public Report run(Class<?>... suites) {
    return run(Stream.<Class<?>>of(suites).toList());
  }
}
