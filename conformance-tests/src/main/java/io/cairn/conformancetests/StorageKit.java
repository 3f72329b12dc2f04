// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests;

import com.google.common.base.Throwables;
import io.cairn.conformancetests.internal.UsedOptions;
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
        UsedOptions.OPTION_LINE,
        "--backend NAME   which backend, if the jars hold several",
        "--effort PERCENT how much to explore, compared with the default of the level",
        "--kept FILE      a zip file that keeps this build's files; the kit opens all in its"
            + " directory",
        "--power-cuts N   how many power cuts to simulate (1000; 4000 at level full); needs"
            + " strace");
  }

  @Override
  public Report run(Options options, PrintStream progress) throws CannotRunException {
    List<String> places = options.list("--jar");
    if (places.isEmpty()) {
      throw new CannotRunException("option '--jar' is required: the backend's jar, or a directory");
    }
    StorageJars jars = StorageJars.open(places);
    String backend = jars.choose(options.find("--backend"));
    Optional<Integer> powerCuts = number(options, "--power-cuts");
    number(options, "--effort")
        .ifPresent(percent -> System.setProperty(Effort.PROPERTY, percent.toString()));
    options.find("--kept").ifPresent(zip -> System.setProperty(KeptFiles.PROPERTY, zip));
    SubjectJars examined = new SubjectJars(jars.jars());
    Map<String, String> checksums = examined.checksums();
    var choice =
        new GivenStorageConformance.Choice(() -> jars.plugin(backend), jars.jars(), powerCuts);
    Thread thread = Thread.currentThread();
    ClassLoader own = thread.getContextClassLoader();
    try {
      SubjectJars.enter(jars.plugin(backend).getClass().getClassLoader());
      requireLibraries(configure(jars, backend));
    } finally {
      thread.setContextClassLoader(own);
    }
    progress.println("examining the backend '" + backend + "'");
    PluginDescriptor descriptor = jars.backend(backend).descriptor();
    return new Examination(StorageRules.CATALOGUE, "backend '" + backend + "'")
        .given(GivenStorageConformance.Choice.class, choice)
        .capabilities(descriptor.capabilities())
        .telling(progress::println)
        .tellingSteps(progress::println)
        .run(GivenStorageConformance.class)
        .withParameters(checksums);
  }

  private static StorageBackend configure(StorageJars jars, String name) throws CannotRunException {
    try (UsedOptions used = UsedOptions.record()) {
      StorageBackend backend = jars.backend(name);
      Optional<String> unused = used.findUnused();
      if (unused.isPresent()) {
        throw new CannotRunException(unused.get());
      }
      return backend;
    } catch (RuntimeException | LinkageError e) {
      throw new CannotRunException(
          "the backend '%s' cannot be configured: %s; check '--option' and '--jar'"
              .formatted(name, e),
          e);
    }
  }

  private static Optional<Integer> number(Options options, String name) throws CannotRunException {
    Optional<String> asked = options.find(name);
    if (asked.isPresent() && !asked.get().matches("[0-9]{1,6}")) {
      throw new CannotRunException(
          "option '" + name + "' must be a number from 0 to 999999, not '" + asked.get() + "'");
    }
    return asked.map(Integer::valueOf);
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
