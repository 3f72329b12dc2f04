// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests;

import com.google.common.base.Throwables;
import io.cairn.conformancetests.report.CannotRunException;
import io.cairn.conformancetests.report.Examination;
import io.cairn.conformancetests.report.KitCommand;
import io.cairn.conformancetests.report.Options;
import io.cairn.conformancetests.report.Report;
import io.cairn.conformancetests.report.SubjectJars;
import io.cairn.spi.plugin.PluginDescriptor;
import io.cairn.spi.storage.StorageBackend;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Tests a storage backend in a jar. The backend's author does not have to write any test code. */
public final class StorageKit implements KitCommand {
  /** Creates the kit for the command-line runner. */
  public StorageKit() {}

  @Override
  public String name() {
    return "storage";
  }

  @Override
  public String summary() {
    return "whether a storage backend keeps the contract io.cairn.spi.storage";
  }

  @Override
  public List<String> optionLines() {
    return List.of(
        SubjectJars.OPTION_LINE,
        "--backend NAME   which backend, if the jars hold several",
        "--power-cuts N   how many power cuts to simulate (50; 300 at level full); needs strace");
  }

  @Override
  public Report run(Options options, PrintStream progress) throws CannotRunException {
    List<String> places = options.list("--jar");
    if (places.isEmpty()) {
      throw new CannotRunException("option '--jar' is required: the backend's jar, or a directory");
    }
    StorageJars jars = StorageJars.open(places);
    String backend = jars.choose(options.find("--backend"));
    int images = images(options);
    SubjectJars examined = new SubjectJars(jars.jars());
    Map<String, String> checksums = examined.checksums();
    requireLibraries(jars.backend(backend));
    progress.println("examining the backend '" + backend + "'");
    PluginDescriptor descriptor = jars.backend(backend).descriptor();
    List<Class<?>> suites = new ArrayList<>(List.of(GivenStorageConformance.class));
    if (descriptor.offers(StorageBackend.DURABLE)) {
      suites.add(GivenStorageCrashConformance.class);
      suites.add(GivenStoragePowerCutConformance.class);
    }
    return new Examination(StorageRules.CATALOGUE, "backend '" + backend + "'")
        .given(StorageFixture.class, () -> jars.backend(backend))
        .given(StorageJars.class, jars)
        .given(Integer.class, images)
        .capabilities(descriptor.capabilities())
        .telling(progress::println)
        .tellingSteps(progress::println)
        .run(suites)
        .withParameters(checksums);
  }

  private static int images(Options options) throws CannotRunException {
    Optional<String> asked = options.find("--power-cuts");
    if (asked.isPresent() && !asked.get().matches("[0-9]{1,6}")) {
      throw new CannotRunException(
          "option '--power-cuts' must be a number from 0 to 999999, not '" + asked.get() + "'");
    }
    return asked.map(Integer::valueOf).orElseGet(StoragePowerCutConformance::defaultImages);
  }

  /**
   * Throws if a library that the backend needs is missing from the command line. That is a usage
   * error, not a fault of the backend.
   */
  private static void requireLibraries(StorageBackend backend) throws CannotRunException {
    Path directory = TemporaryFolders.create("cairn-probe-");
    try {
      backend.open(StorageSuite.options(directory, StorageSuite.TABLES)).close();
    } catch (RuntimeException | LinkageError e) {
      // Look only for a missing class. Any other failure is reported later, when the rules are
      // tested.
      for (Throwable cause : Throwables.getCausalChain(e)) {
        if (cause instanceof ClassNotFoundException) {
          throw new CannotRunException(
              "the backend needs the class '"
                  + cause.getMessage()
                  + "'; add its library with '--jar'",
              e);
        }
      }
    }
  }
}
