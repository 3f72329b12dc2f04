// SPDX-License-Identifier: Apache-2.0
package io.cairn.packaging;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.GsonBuilder;
import io.cairn.packaging.Library.License;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Writes the software bill of materials in CycloneDX 1.6. The file has no serial number or
 * timestamp, so it is reproducible.
 */
final class Sbom {
  private static final String RUNTIME = "java-runtime";

  /** Matches the name of the Apache 2.0 licence, which POMs spell in many ways. */
  private static final Pattern APACHE = Pattern.compile("(?i)(the )?apache\\b\\D*2(\\.0)?");

  private static final Set<String> SPDX_IDS = Set.of("BSD-2-Clause", "BSD-3-Clause", "MIT");

  private Sbom() {}

  /**
   * Writes the bill of materials for the Java runtime and for the jars as packaged in {@code lib}.
   */
  static void write(Recipe recipe, RuntimeImage runtime, Path lib, Path file) throws IOException {
    List<Object> components = new ArrayList<>();
    List<Object> dependencies = new ArrayList<>();
    for (Library library : recipe.libraries()) {
      List<String> required = new ArrayList<>();
      for (Library other : recipe.libraries()) {
        if (other.requiredBy().equals(library.key())) {
          required.add(purl(other));
        }
      }
      if (library.equals(recipe.project())) {
        required.add(RUNTIME);
      } else {
        components.add(component("library", library, lib));
      }
      dependencies.add(sorted(Map.of("ref", purl(library), "dependsOn", required)));
    }
    components.add(
        sorted(
            Map.of(
                "type",
                "platform",
                "bom-ref",
                RUNTIME,
                "name",
                "OpenJDK",
                "publisher",
                runtime.vendor(),
                "version",
                runtime.version(),
                "licenses",
                List.of(Map.of("expression", "GPL-2.0-only WITH Classpath-exception-2.0")))));
    Map<String, Object> bom =
        sorted(
            Map.of(
                "bomFormat",
                "CycloneDX",
                "specVersion",
                "1.6",
                "version",
                1,
                "metadata",
                Map.of("component", component("application", recipe.project(), lib)),
                "components",
                components,
                "dependencies",
                dependencies));
    Files.writeString(
        file, new GsonBuilder().setPrettyPrinting().disableHtmlEscaping().create().toJson(bom));
  }

  private static Map<String, Object> component(String type, Library library, Path lib)
      throws IOException {
    Map<String, Object> shipped = identity(type, library, lib.resolve(library.fileName()));
    Map<String, Object> published = identity(type, library, library.jar());
    if (!shipped.equals(published)) {
      String notes =
          "The native libraries were removed from the jar. The library for this platform is in"
              + " lib/native.";
      shipped.put("pedigree", sorted(Map.of("ancestors", List.of(published), "notes", notes)));
    }
    shipped.put("bom-ref", purl(library));
    shipped.put("licenses", library.licenses().stream().map(Sbom::license).toList());
    return shipped;
  }

  private static Map<String, Object> identity(String type, Library library, Path jar)
      throws IOException {
    Object hash = sorted(Map.of("alg", "SHA-256", "content", FileTrees.sha256(jar)));
    return sorted(
        Map.of(
            "type", type,
            "group", library.group(),
            "name", library.artifact(),
            "version", library.version(),
            "purl", purl(library),
            "hashes", List.of(hash)));
  }

  private static Object license(License license) {
    Map<String, Object> fields = new TreeMap<>();
    if (APACHE.matcher(license.name()).matches()) {
      fields.put("id", "Apache-2.0");
    } else {
      fields.put(SPDX_IDS.contains(license.name()) ? "id" : "name", license.name());
    }
    if (!license.url().isEmpty()) {
      fields.put("url", license.url());
    }
    return Map.of("license", fields);
  }

  private static String purl(Library library) {
    return "pkg:maven/%s/%s@%s%s"
        .formatted(
            library.group(),
            library.artifact(),
            URLEncoder.encode(library.version(), UTF_8),
            library.classifier().isEmpty() ? "" : "?classifier=" + library.classifier());
  }

  private static Map<String, Object> sorted(Map<String, Object> fields) {
    return new TreeMap<>(fields);
  }
}
