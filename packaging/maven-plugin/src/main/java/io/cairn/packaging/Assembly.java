// SPDX-License-Identifier: Apache-2.0
package io.cairn.packaging;

import io.cairn.packaging.Recipe.Format;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Builds the directory {@code cairn} of a distribution, and its archive.
 *
 * <p>The build has two steps: one for the Java runtime and one for everything else. When a step
 * completes, it lists its inputs in a file. Later builds skip the step if the inputs have not
 * changed. Whenever the jars are rewritten, the start-up cache is rebuilt too, because the JVM
 * accepts the cache only for jars of the same size and modification time.
 */
final class Assembly {
  private static final String HOME = "cairn";
  private static final String RUNTIME = "runtime";
  private static final String RUNTIME_STAMP = "cairn-runtime.inputs";
  private static final String CHECKSUMS = "SHA256SUMS";

  /**
   * The top-level files and directories that make up the distribution. Other files, such as a
   * developer's data, are neither deleted nor archived.
   */
  private static final List<String> CONTENTS =
      List.of("LICENSE", "NOTICE", "bin", "install.sh", "lib", RUNTIME, "share");

  /** The kinds of plugins that every member needs, each with an example. */
  private static final Map<String, String> REQUIRED =
      Map.of(
          "consensus", "RaftConsensusModule of io.cairn:cairn-consensus-raft",
          "network", "GrpcPeerNetworkModule of io.cairn:cairn-network-grpc",
          "storage", "LmdbBackendModule of io.cairn:cairn-backend-lmdb",
          "transport", "GrpcTransportModule of io.cairn:cairn-api-grpc");

  private final Recipe recipe;
  private final Path target;
  private final Path home;
  private final Programs programs;
  private final Consumer<String> progress;

  /** Prepares to build in the directory {@code target}. */
  Assembly(Recipe recipe, Path target, Programs programs, Consumer<String> progress) {
    this.recipe = recipe;
    this.target = target.toAbsolutePath();
    this.home = this.target.resolve(HOME);
    this.programs = programs;
    this.progress = progress;
  }

  /**
   * Builds the parts that are out of date.
   *
   * @return the warnings about system libraries and unlisted plugins, and those of the training run
   */
  List<String> run() throws IOException, InterruptedException {
    RuntimeImage runtime = RuntimeImage.of(recipe);
    Path stamp = target.resolve("cairn.inputs");
    String inputs = inputs(runtime);
    List<String> warnings = new ArrayList<>();
    if (holds(stamp, inputs) && isComplete()) {
      progress.accept("The distribution is up to date");
    } else if (recipe.format() == Format.JARS) {
      Files.deleteIfExists(stamp);
      writeFiles();
      linkToJdk();
      warnings.addAll(checkPlugins());
    } else {
      Files.deleteIfExists(stamp);
      writeFiles();
      writeShare(runtime);
      writeRuntime(runtime);
      SystemLibraries needed = SystemLibraries.of(home);
      needed.write(home.resolve("share/REQUIREMENTS.txt"));
      needed.findWarning().ifPresentOrElse(warnings::add, () -> progress.accept(needed.describe()));
      warnings.addAll(checkPlugins());
      // Only the packaged runtime can record its cache.
      if (recipe.format() != Format.NONE && recipe.foreignJdk().isEmpty()) {
        progress.accept("Recording the start-up cache");
        warnings.addAll(StartupCache.record(home, recipe.trainingArguments(), programs));
      }
      if (recipe.format() != Format.NONE) {
        writeChecksums();
      }
      if (recipe.hasArchive()) {
        progress.accept("Writing " + archive());
        writeArchive();
      }
    }
    Files.writeString(stamp, inputs);
    return warnings;
  }

  private Path archive() {
    return target.resolve(
        "%s-%s-linux-%s.tar.%s"
            .formatted(
                recipe.name(),
                recipe.project().version(),
                recipe.architecture().orElseThrow().label(),
                recipe.format().name().toLowerCase(Locale.ROOT)));
  }

  private String inputs(RuntimeImage runtime) throws IOException {
    List<Path> files = new ArrayList<>(FileTrees.list(recipe.packager()));
    recipe.shipped().forEach(library -> files.add(library.jar()));
    StringBuilder inputs = new StringBuilder(recipe + "\n" + runtime + "\n");
    for (Path file : files) {
      inputs.append(checksum(file, file.getFileName()));
    }
    return inputs.toString();
  }

  private boolean isComplete() {
    List<String> names = recipe.format() == Format.JARS ? List.of("bin", "lib", RUNTIME) : CONTENTS;
    return names.stream().allMatch(name -> Files.exists(home.resolve(name)))
        && (!recipe.hasArchive() || Files.exists(archive()));
  }

  private void writeFiles() throws IOException {
    progress.accept("Copying " + recipe.shipped().size() + " jars to " + home);
    Files.deleteIfExists(home.resolve(CHECKSUMS));
    for (String name : CONTENTS) {
      if (!name.equals(RUNTIME)) {
        FileTrees.delete(home.resolve(name));
      }
    }
    Path lib = home.resolve("lib");
    Scripts.write(recipe, home);
    ClassPath.write(recipe, lib);
    for (Map.Entry<String, List<Library>> plugin : recipe.plugins().entrySet()) {
      ClassPath.writePlugin(plugin.getValue(), lib.resolve("isolated-plugins/" + plugin.getKey()));
    }
    ClassPath.writeTools(recipe, lib);
  }

  private void writeShare(RuntimeImage runtime) throws IOException {
    // This empty directory is copied into the container image, where it becomes the mount point of
    // the data volume.
    Files.createDirectories(home.resolve("share/container/data"));
    Sbom.write(recipe, runtime, home.resolve("lib"), home.resolve("share/sbom.cdx.json"));
    LicenseReport.write(recipe.shipped(), home.resolve("share/THIRD-PARTY.txt"));
  }

  private void linkToJdk() throws IOException {
    Files.deleteIfExists(target.resolve(RUNTIME_STAMP));
    FileTrees.delete(home.resolve(RUNTIME));
    Files.createSymbolicLink(home.resolve(RUNTIME), recipe.jdk());
  }

  private void writeRuntime(RuntimeImage runtime) throws IOException, InterruptedException {
    Path stamp = target.resolve(RUNTIME_STAMP);
    if (!holds(stamp, runtime.toString()) || !Files.exists(home.resolve(RUNTIME))) {
      progress.accept("Linking the Java runtime " + runtime.version());
      Files.deleteIfExists(stamp);
      runtime.write(home.resolve(RUNTIME), programs);
      Files.writeString(stamp, runtime.toString());
    }
  }

  /**
   * Loads the plugins as a member does, because a build without a training run starts none.
   *
   * @return a warning for each dependency whose plugins the distribution does not list
   */
  private List<String> checkPlugins() throws IOException, InterruptedException {
    ProcessBuilder tool = Programs.launcher(home, "cairnutl", List.of("plugins"));
    if (recipe.foreignJdk().isPresent()) {
      tool.environment().put("CAIRN_JAVA_HOME", recipe.jdk().toString());
    }
    List<String> listing = programs.run("loading the plugins", tool);
    for (Map.Entry<String, String> part : new TreeMap<>(REQUIRED).entrySet()) {
      if (listing.stream().noneMatch(line -> line.startsWith(part.getKey() + " "))) {
        throw new IOException(
            ("no member could start, because there is no %s plugin. Add one to the dependencies and"
                    + " to the modules of the distribution's @Component, for example %s")
                .formatted(part.getKey(), part.getValue()));
      }
    }
    List<String> warnings = new ArrayList<>();
    for (Library library : recipe.libraries()) {
      if (recipe.project().requires().contains(library.key())
          && !library.artifact().equals("cairn-server")
          && library.listsPlugins()
          && listing.stream().noneMatch(line -> line.endsWith(" " + library.fileName()))) {
        warnings.add(
            "%s is a dependency, but the server has none of its plugins; add its module to the distribution's @Component"
                .formatted(library.key()));
      }
    }
    return warnings;
  }

  private void writeChecksums() throws IOException {
    StringBuilder checksums = new StringBuilder();
    for (String name : CONTENTS) {
      for (Path file : FileTrees.list(home.resolve(name))) {
        checksums.append(checksum(file, home.relativize(file)));
      }
    }
    Files.writeString(home.resolve(CHECKSUMS), checksums);
  }

  private void writeArchive() throws IOException, InterruptedException {
    Path archive = archive();
    List<String> tar =
        new ArrayList<>(
            List.of(
                "tar",
                "--create",
                "--file=" + archive,
                "--force-local",
                "--use-compress-program=" + (recipe.format() == Format.XZ ? "xz -7 -T0" : "gzip"),
                "--owner=0",
                "--group=0",
                "--sort=name",
                HOME + "/" + CHECKSUMS));
    CONTENTS.forEach(name -> tar.add(HOME + "/" + name));
    programs.run("tar", new ProcessBuilder(tar).directory(target.toFile()));
    Files.writeString(
        target.resolve(archive.getFileName() + ".sha256"),
        checksum(archive, archive.getFileName()));
  }

  /** Returns a line in the format of {@code sha256sum}. */
  private static String checksum(Path file, Path name) throws IOException {
    return FileTrees.sha256(file) + "  " + name + "\n";
  }

  private static boolean holds(Path file, String text) throws IOException {
    return Files.exists(file) && Files.readString(file).equals(text);
  }
}
