// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.plugin;

import io.cairn.spi.environment.ThreadSafe;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** The plugins that a member runs, and their health. */
@ThreadSafe
public final class PluginRegistry {
  /**
   * An installed plugin.
   *
   * @param source the name of its jar, or of its class if it is not in a jar
   * @param version the {@code Implementation-Version} of its jar; empty if there is none
   */
  public record Entry(PluginDescriptor descriptor, String source, String version) {}

  private final List<Entry> running = new CopyOnWriteArrayList<>();
  private final List<Map.Entry<String, HealthCheck>> checks = new CopyOnWriteArrayList<>();
  private final String release;
  private final String distribution;

  /** Creates the registry of a test, which has neither a release nor a distribution. */
  public PluginRegistry() {
    this("", "");
  }

  /** Creates an empty registry. */
  public PluginRegistry(String release, String distribution) {
    this.release = release;
    this.distribution = distribution;
  }

  /** The name of Cairn's release, such as {@code R10}. */
  public String release() {
    return release;
  }

  /** The name and version of a custom distribution, as in {@code small 1.0}, or {@code cairn}. */
  public String distribution() {
    return distribution;
  }

  /** Registers a plugin as running. */
  public void add(Entry plugin) {
    running.add(plugin);
  }

  /** Publishes a health check. Checks with the same name are reported together. */
  public void addCheck(String name, HealthCheck check) {
    checks.add(Map.entry(name, check));
  }

  /** The plugins that run, in the order in which they were created. */
  public List<Entry> running() {
    return List.copyOf(running);
  }

  /**
   * Runs all checks, and returns the problems grouped by check name. A check that throws is
   * reported as a warning.
   */
  public Map<String, List<HealthCheck.Problem>> health() {
    Map<String, List<HealthCheck.Problem>> all = new TreeMap<>();
    for (Map.Entry<String, HealthCheck> check : checks) {
      List<HealthCheck.Problem> found =
          all.computeIfAbsent(check.getKey(), ignored -> new ArrayList<>());
      try {
        found.addAll(check.getValue().problems());
      } catch (RuntimeException | LinkageError e) {
        found.add(
            new HealthCheck.Problem(
                HealthCheck.Severity.WARNING,
                "The health check failed with " + e.getClass().getName() + ".",
                "Report this to the author of the plugin."));
      }
    }
    return all;
  }
}
