// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.report;

import io.cairn.conformancetests.plugin.FixedSettings;
import io.cairn.spi.storage.StorageBackend;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Starts a JVM that opens the backend under test. Only the kits use this class. */
public final class ChildJvm {
  private ChildJvm() {}

  /**
   * Builds the command line that runs {@code main} with the class path of this JVM. Native access
   * is always enabled.
   */
  public static List<String> command(Class<?> main) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
        .filter(argument ->
            argument.matches("(--enable-native|--add-opens|--sun-misc|-Djava.library.path=).*"))
        .forEach(command::add);
    // The child needs this flag. The manifest of the kit's jar also enables native access, but the
    // manifest applies only to a JVM that is started with -jar.
    command.add("--enable-native-access=ALL-UNNAMED");
    command.addAll(List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), main.getName()));
    return command;
  }

  /**
   * Finds and configures a backend in {@code jars}, or on the class path if {@code jars} is empty.
   */
  public static StorageBackend backend(String name, List<String> jars) throws CannotRunException {
    ClassLoader classes =
        jars.isEmpty() ? ChildJvm.class.getClassLoader() : SubjectJars.of(jars).pluginLoader();
    SubjectJars.enter(classes);
    return SubjectJars.backendsOf(classes).stream()
        .map(listed -> (StorageBackend) listed.get())
        .filter(backend -> backend.descriptor().name().equals(name))
        .findAny()
        .map(backend -> backend.configure(FixedSettings.context(backend, Map.of())))
        .orElseThrow(() -> new IllegalArgumentException("no storage backend '" + name + "'"));
  }
}
