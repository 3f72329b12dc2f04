// SPDX-License-Identifier: Apache-2.0
package io.cairn.packaging;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * All inputs of an {@link Assembly}.
 *
 * @param name the name of the distribution, with which its archive's file name begins
 * @param libraries the class path in order, beginning with the project's own jar
 * @param plugins the jars of each isolated plugin, by the name of its directory; its own is first
 * @param tools the class path of each tool, by its command in {@code cairnutl}; its own jar is
 *     first
 * @param jdk the home directory of the JDK from which the runtime is made
 * @param foreignJdk the JDK for another architecture, if its modules take the place of those of
 *     {@code jdk}
 * @param architecture empty for {@link Format#JARS}
 * @param modules the JDK modules to include in addition to those that the server needs
 * @param trainingArguments further options for the members of the training run
 * @param packager the plugin's own jar, which holds the scripts
 */
record Recipe(
    String name,
    List<Library> libraries,
    Map<String, List<Library>> plugins,
    Map<String, List<Library>> tools,
    Path jdk,
    Optional<Path> foreignJdk,
    Optional<Architecture> architecture,
    List<String> modules,
    List<String> trainingArguments,
    Format format,
    Path packager) {

  /** The compression of the archive. */
  enum Format {
    GZ,
    XZ,
    /** The directory is complete and can be installed, but no archive is made. */
    DIRECTORY,
    /** Neither an archive nor a start-up cache is built. */
    NONE,
    /** Only the launchers and the unchanged jars, which run on the JDK of the build. */
    JARS;

    /** Returns what this format means on a system, or fails if it cannot be built there. */
    Format on(String system, String processor) {
      if (Architecture.find(system, processor).isPresent()) {
        return this;
      }
      if (this == NONE || this == JARS) {
        return JARS;
      }
      throw new IllegalArgumentException(
          "a package is built on Linux for amd64 or arm64, but this is %s on %s; -Dcairn.archive=jars builds a server for this machine"
              .formatted(system, processor));
    }
  }

  /** Whether the directory is also packed into a file. */
  boolean hasArchive() {
    return format == Format.GZ || format == Format.XZ;
  }

  /** The class paths of the server, the isolated plugins and the tools. */
  List<List<Library>> classPaths() {
    List<List<Library>> all = new ArrayList<>(List.of(libraries));
    all.addAll(plugins.values());
    all.addAll(tools.values());
    return all;
  }

  /** Every jar of the distribution, once. */
  List<Library> shipped() {
    return classPaths().stream().flatMap(List::stream).distinct().toList();
  }

  Library project() {
    return libraries.get(0);
  }

  /** Whether this is another distribution than Cairn's own. */
  boolean isCustom() {
    return !project().key().equals(Dependencies.CAIRN + ":cairn-distribution");
  }

  /** The name of the Debian package. Only Cairn's own is {@code cairn}. */
  String packageName() {
    String legal = name.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9.+]+", "-");
    return !isCustom() || legal.matches("(?!cairn$)[a-z0-9].+") ? legal : "custom-" + legal;
  }
}
