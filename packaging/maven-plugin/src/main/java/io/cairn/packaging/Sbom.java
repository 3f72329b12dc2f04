// SPDX-License-Identifier: Apache-2.0
package io.cairn.packaging;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Properties;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.cyclonedx.Version;
import org.cyclonedx.exception.GeneratorException;
import org.cyclonedx.generators.BomGeneratorFactory;
import org.cyclonedx.model.Ancestors;
import org.cyclonedx.model.Bom;
import org.cyclonedx.model.Component;
import org.cyclonedx.model.Dependency;
import org.cyclonedx.model.Hash;
import org.cyclonedx.model.License;
import org.cyclonedx.model.LicenseChoice;
import org.cyclonedx.model.Metadata;
import org.cyclonedx.model.Pedigree;
import org.cyclonedx.model.license.Expression;
import org.cyclonedx.util.LicenseResolver;
import org.jspecify.annotations.Nullable;

/**
 * Writes the software bill of materials in CycloneDX 1.6. The file is reproducible: it has no
 * timestamp, and its serial number is derived from its content.
 */
final class Sbom {
  private static final String RUNTIME = "java-runtime";
  private static final Pattern POM_PROPERTIES =
      Pattern.compile("META-INF/maven/([^/]+)/([^/]+)/pom\\.properties");

  private Sbom() {}

  /**
   * Writes the bill of materials for the Java runtime and for the jars as packaged in {@code lib}.
   */
  static void write(Recipe recipe, RuntimeImage runtime, Path lib, Path file) throws IOException {
    Bom bom = new Bom();
    bom.setMetadata(new Metadata());
    bom.getMetadata().setTimestamp(null);
    for (Library library : recipe.shipped()) {
      Component component =
          shipped(
              library,
              recipe.libraries().contains(library)
                  ? lib.resolve(library.fileName())
                  : library.jar());
      Dependency edges = new Dependency(purl(library));
      visibleTo(library, recipe)
          .filter(other -> !other.equals(library) && library.requires().contains(other.key()))
          .forEach(other -> edges.addDependency(new Dependency(purl(other))));
      if (library.equals(recipe.project())) {
        component.setType(Component.Type.APPLICATION);
        bom.getMetadata().setComponent(component);
        edges.addDependency(new Dependency(RUNTIME));
      } else {
        bom.addComponent(component);
      }
      // These are not nested in their jar's component, because some scanners read only one level.
      for (Component part : embeddedIn(library)) {
        part.setBomRef(library.fileName() + "/" + part.getPurl());
        bom.addComponent(part);
        edges.addDependency(new Dependency(part.getBomRef()));
      }
      bom.addDependency(edges);
    }
    bom.addComponent(platform(runtime));
    bom.setSerialNumber("urn:uuid:" + UUID.nameUUIDFromBytes(json(bom)));
    Files.write(file, json(bom));
  }

  private static byte[] json(Bom bom) throws IOException {
    try {
      return BomGeneratorFactory.createJson(Version.VERSION_16, bom)
          .toJsonString(true)
          .getBytes(UTF_8);
    } catch (GeneratorException e) {
      throw new IOException("cannot write the bill of materials", e);
    }
  }

  /** The jars on a class path with {@code library}. The project also has its plugins and tools. */
  private static Stream<Library> visibleTo(Library library, Recipe recipe) {
    int foreign = library.equals(recipe.project()) ? 1 : 0;
    return recipe.classPaths().stream()
        .flatMap(path -> path.contains(library) ? path.stream() : path.stream().limit(foreign))
        .distinct();
  }

  private static Component shipped(Library library, Path jar) throws IOException {
    Component shipped = hashed(library, jar);
    if (Files.mismatch(jar, library.jar()) >= 0) {
      Pedigree pedigree = new Pedigree();
      pedigree.setAncestors(new Ancestors());
      pedigree.getAncestors().addComponent(hashed(library, library.jar()));
      pedigree.setNotes(
          library.group().equals(Dependencies.CAIRN)
              ? "The jar has the same entries, without compression."
              : CacheObstacle.in(library)
                  .map(CacheObstacle::note)
                  .orElse(
                      "The native libraries were removed from the jar. The library for this"
                          + " platform is in lib/native."));
      shipped.setPedigree(pedigree);
    }
    shipped.setBomRef(purl(library));
    if (!library.licenses().isEmpty()) {
      LicenseChoice licenses = new LicenseChoice();
      library.licenses().forEach(each -> licenses.addLicense(license(each)));
      shipped.setLicenses(licenses);
    }
    return shipped;
  }

  /** Lists a jar's native code, and the libraries that were shaded into it with their metadata. */
  private static List<Component> embeddedIn(Library library) throws IOException {
    List<Component> parts = new ArrayList<>();
    for (NativeCode code : NativeCode.in(library)) {
      parts.add(generic(code.name(), code.version(), code.product(), code.license()));
    }
    try (ZipFile jar = new ZipFile(library.jar().toFile())) {
      for (ZipEntry entry : jar.stream().toList()) {
        Matcher path = POM_PROPERTIES.matcher(entry.getName());
        if (path.matches() && !library.key().equals(path.group(1) + ":" + path.group(2))) {
          Properties pom = new Properties();
          pom.load(jar.getInputStream(entry));
          parts.add(maven(path.group(1), path.group(2), pom.getProperty("version")));
        }
      }
    }
    return parts;
  }

  private static Component platform(RuntimeImage runtime) {
    // Advisories name a release without its build number.
    String release = runtime.version().replaceFirst("[-+].*", "");
    Component platform =
        generic("OpenJDK", release, "oracle:openjdk", "GPL-2.0-only WITH Classpath-exception-2.0");
    // Grype skips components of the type "platform".
    platform.setType(Component.Type.FRAMEWORK);
    platform.setBomRef(RUNTIME);
    platform.setPublisher(runtime.vendor());
    platform.setVersion(runtime.version());
    return platform;
  }

  private static Component hashed(Library library, Path jar) throws IOException {
    Component component = maven(library.group(), library.artifact(), library.version());
    component.setPurl(purl(library));
    component.addHash(new Hash(Hash.Algorithm.SHA_256, FileTrees.sha256(jar)));
    return component;
  }

  private static Component maven(String group, String artifact, @Nullable String version) {
    Component component = component(artifact, version, "maven/" + group + "/" + artifact);
    component.setGroup(group);
    return component;
  }

  private static Component generic(
      String name, @Nullable String version, String product, String license) {
    Component component = component(name, version, "generic/" + name.toLowerCase(Locale.ROOT));
    if (version != null) {
      component.setCpe("cpe:2.3:a:%s:%s:*:*:*:*:*:*:*".formatted(product, version));
    }
    LicenseChoice licenses = new LicenseChoice();
    licenses.addExpression(new Expression(license));
    component.setLicenses(licenses);
    return component;
  }

  private static Component component(String name, @Nullable String version, String path) {
    Component component = new Component();
    component.setType(Component.Type.LIBRARY);
    component.setName(name);
    component.setVersion(version);
    component.setPurl(
        "pkg:" + path + (version == null ? "" : "@" + URLEncoder.encode(version, UTF_8)));
    return component;
  }

  /** Names a licence by its SPDX id if CycloneDX knows the POM's spelling. */
  private static License license(Library.License declared) {
    LicenseChoice known = LicenseResolver.resolve(declared.name(), false);
    License match = known == null ? null : known.getItems().get(0).getLicense();
    License license = new License();
    if (match == null) {
      license.setName(declared.name());
    } else {
      license.setId(match.getId());
    }
    if (!declared.url().isEmpty()) {
      license.setUrl(declared.url());
    }
    return license;
  }

  private static String purl(Library library) {
    return maven(library.group(), library.artifact(), library.version()).getPurl()
        + (library.classifier().isEmpty() ? "" : "?classifier=" + library.classifier());
  }
}
