// SPDX-License-Identifier: Apache-2.0
package io.cairn.tidy;

import com.google.common.base.Suppliers;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The compiled classes that the rules look at. */
final class Product {
  /** Matches the classes that Dagger, protoc or jcstress generates. The rules exempt them. */
  private static final Pattern GENERATED =
      Pattern.compile(
          ".*/Dagger[^/]*\\.class|.*_(Factory|MembersInjector|jcstress.*)\\.class"
              + "|.*/io/cairn/apiprotos/.*");

  /** Matches package and module descriptors, which are interfaces only in the class file format. */
  private static final Pattern DESCRIPTIONS = Pattern.compile(".*/(package|module)-info\\.class");

  private static final Pattern MODULE =
      Pattern.compile("(?:^|\\.)io\\.cairn\\.([a-z0-9]+)(?:\\.|$)");

  private static final Supplier<JavaClasses> MAIN =
      Suppliers.memoize(() ->
          imported(
              SourceTree.ofThisBuild().modules().stream().map(m -> m.resolve("target/classes")),
              _ -> true));

  private Product() {}

  /** The classes of the product. */
  static JavaClasses mainClasses() {
    return MAIN.get();
  }

  /** Returns the published suites and the tests of all other modules, if they are wanted. */
  static JavaClasses testClasses(ImportOption wanted) {
    List<Path> modules = SourceTree.ofThisBuild().modules();
    return imported(
        modules.stream()
            .filter(module -> !module.endsWith("tidy"))
            .map(module ->
                module.endsWith("conformance-tests")
                    ? module.resolve("target/classes")
                    : module.resolve("target/test-classes")),
        wanted);
  }

  /** The code that breaks the rules on purpose. */
  static JavaClasses plantedClasses() {
    return new ClassFileImporter()
        .withImportOption(Product::isHandWritten)
        .importPackages("planted");
  }

  /** Returns a class's module as spelled in package names, or null for a third-party class. */
  static @Nullable String moduleOf(JavaClass type) {
    Matcher matcher = MODULE.matcher(type.getPackageName());
    return matcher.find() ? matcher.group(1) : null;
  }

  private static JavaClasses imported(Stream<Path> folders, ImportOption wanted) {
    ImportOption handWritten = Product::isHandWritten;
    return new ClassFileImporter()
        .withImportOption(handWritten)
        .withImportOption(wanted)
        .importPaths(folders.filter(Files::isDirectory).toList());
  }

  private static boolean isHandWritten(Location location) {
    return !location.matches(GENERATED) && !location.matches(DESCRIPTIONS);
  }
}
