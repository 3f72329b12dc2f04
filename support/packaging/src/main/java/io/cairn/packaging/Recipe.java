// SPDX-License-Identifier: Apache-2.0
package io.cairn.packaging;

import java.nio.file.Path;
import java.util.List;

/**
 * All inputs of an {@link Assembly}.
 *
 * @param name the first part of the archive's file name
 * @param libraries the class path in order, beginning with the project's own jar
 * @param jdk the home directory of the JDK from which the runtime is made
 * @param modules the JDK modules to include in addition to those that the server needs
 * @param trainingArguments further options for the members of the training run
 * @param packager the plugin's own jar, which holds the scripts
 */
record Recipe(
    String name,
    List<Library> libraries,
    Path jdk,
    Architecture architecture,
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
    NONE
  }

  /** Whether the directory is also packed into a file. */
  boolean hasArchive() {
    return format == Format.GZ || format == Format.XZ;
  }

  Library project() {
    return libraries.get(0);
  }
}
