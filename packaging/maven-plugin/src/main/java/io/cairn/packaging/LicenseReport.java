// SPDX-License-Identifier: Apache-2.0
package io.cairn.packaging;

import io.cairn.packaging.Library.License;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * Writes a report that lists each library's licence. The report also includes the licence and
 * notice files from the libraries' jars.
 */
final class LicenseReport {
  private static final Pattern LEGAL_FILE =
      Pattern.compile("(?i)(META-INF/(.*/)?)?(LICEN[CS]E|NOTICE|COPYING)[^/]*(?<!\\.class)");

  private LicenseReport() {}

  static void write(List<Library> libraries, Path file) throws IOException {
    StringBuilder report =
        new StringBuilder(
            """
            The libraries in lib, with the licences that their POMs declare.
            The licences of the Java runtime are in runtime/legal.

            """);
    Map<String, List<String>> sourcesByText = new LinkedHashMap<>();
    for (Library library : libraries.stream().sorted(Comparator.comparing(Library::key)).toList()) {
      report.append(library.fileName()).append(" (").append(library.key()).append(")\n");
      if (library.licenses().isEmpty()) {
        report.append("    no licence is declared\n");
      }
      for (License license : library.licenses()) {
        report.append(("    " + license.name() + "  " + license.url()).stripTrailing() + "\n");
      }
      for (NativeCode code : NativeCode.in(library)) {
        report.append(
            "    contains %s: %2$s  https://spdx.org/licenses/%2$s.html\n"
                .formatted(code.name(), code.license()));
      }
      collectLegalFiles(library, sourcesByText);
    }
    sourcesByText.forEach((text, sources) ->
        report.append("\n==== " + String.join("\n==== ", sources) + "\n\n" + text + "\n"));
    Files.writeString(file, report);
  }

  private static void collectLegalFiles(Library library, Map<String, List<String>> sourcesByText)
      throws IOException {
    try (ZipFile zip = new ZipFile(library.jar().toFile())) {
      for (ZipEntry entry : zip.stream().toList()) {
        if (LEGAL_FILE.matcher(entry.getName()).matches()) {
          try (InputStream in = zip.getInputStream(entry)) {
            sourcesByText
                .computeIfAbsent(
                    new String(in.readAllBytes(), StandardCharsets.UTF_8).stripTrailing(),
                    text -> new ArrayList<>())
                .add(library.fileName() + ": " + entry.getName());
          }
        }
      }
    }
  }
}
