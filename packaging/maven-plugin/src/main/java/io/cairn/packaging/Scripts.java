// SPDX-License-Identifier: Apache-2.0
package io.cairn.packaging;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;

/**
 * Writes the files that are the same in every distribution. They are copied from the resource
 * directory {@code home}.
 */
final class Scripts {
  private static final List<String> FILES =
      List.of(
          "LICENSE",
          "NOTICE",
          "bin/cairn",
          "bin/cairn-local-cluster",
          "bin/cairnutl",
          "install.sh",
          "lib/java.options",
          "lib/server.options",
          "share/container/Containerfile",
          "share/container/etcd",
          "share/container/etcdctl",
          "share/debian/build-package",
          "share/debian/cairn.default",
          "share/debian/cairn.service",
          "share/debian/postinst",
          "share/debian/postrm",
          "share/debian/prerm");

  private Scripts() {}

  static void write(Recipe recipe, Path home) throws IOException {
    // The last line names the release of this build.
    String release = read("releases.txt").strip().replaceFirst("(?s).*\n", "");
    for (String name : FILES) {
      if (recipe.format() == Recipe.Format.JARS && !name.matches("(bin|lib)/.*")) {
        continue;
      }
      String text =
          read(name)
              .replace("@version@", recipe.project().version())
              .replace("@package@", recipe.packageName())
              .replace("@release@", release)
              .replace("@architecture@", recipe.architecture().map(Architecture::label).orElse(""));
      Path file = home.resolve(name);
      Files.createDirectories(file.getParent());
      Files.writeString(file, text);
      String permissions = text.startsWith("#!") ? "rwxr-xr-x" : "rw-r--r--";
      Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(permissions));
    }
  }

  private static String read(String name) throws IOException {
    try (InputStream in = Scripts.class.getResourceAsStream("home/" + name)) {
      if (in == null) {
        throw new FileNotFoundException("the plugin's jar lacks the resource '" + name + "'");
      }
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }
}
