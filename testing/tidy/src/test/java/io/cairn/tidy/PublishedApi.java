// SPDX-License-Identifier: Apache-2.0
package io.cairn.tidy;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.domain.JavaMember;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.domain.JavaType;
import com.tngtech.archunit.core.domain.properties.HasModifiers;
import dagger.Module;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the stable classes: those that the manual or an example shows, and all that they reach. */
final class PublishedApi {
  /** Matches the classes that may be stable, apart from the Dagger modules of plugins. */
  private static final Pattern PUBLISHABLE =
      Pattern.compile(
          """
          (?x)io\\.cairn\\.(
            (spi|conformancetests|junit|distribution|simulator\\.suite)\\..*
            | client\\.(recipes\\.)?\\w+ | backend\\w+\\.\\w+Backend | simulator\\.parts\\.Parts
            | apigrpc\\.GrpcServices | authrbac\\.RbacPlugin | networkgrpc\\.GrpcNetworkPlugin
            | tls\\.(CertificateAuthority|KeyMaterial|PemTlsPlugin|Protocols|TlsOptions))
          """);

  private static final List<String> PAGES =
      List.of("docs/use", "docs/operate", "docs/extend", "examples");
  private static final List<String> PROJECTS =
      List.of("examples", "core/cli/src/main/resources/io/cairn/cli/templates");

  private static final Pattern CODE = Pattern.compile("(?s)```java.*?```|`[^`\n]+`");
  private static final Pattern CLASS_NAME = Pattern.compile("\\b[A-Z]\\w+");
  private static final Pattern IMPORT =
      Pattern.compile("(?<=import |import static )io\\.cairn\\.[a-z0-9.]+[A-Z]\\w+");

  private PublishedApi() {}

  /** The stable top-level classes, sorted by name. */
  static SortedSet<JavaClass> classes() {
    JavaClasses all = Product.mainClasses();
    Set<String> named =
        find(CODE, PAGES, ".md")
            .flatMap(code -> CLASS_NAME.matcher(code).results().map(MatchResult::group))
            .collect(Collectors.toSet());
    Deque<JavaClass> found = new ArrayDeque<>();
    find(IMPORT, PROJECTS, ".java").filter(all::contain).map(all::get).forEach(found::add);
    all.stream()
        .filter(type -> isVisible(type) && type.isTopLevelClass() && isPublishable(type))
        .filter(type -> named.contains(type.getSimpleName()) || type.isAnnotatedWith(Module.class))
        .forEach(found::add);

    SortedSet<JavaClass> stable = new TreeSet<>(Comparator.comparing(JavaClass::getName));
    while (!found.isEmpty()) {
      JavaClass type = all.get(found.remove().getName().replaceFirst("\\$.*", ""));
      if (isVisible(type) && stable.add(type)) {
        all.stream()
            .filter(each -> (each.getName() + "$").startsWith(type.getName() + "$"))
            .filter(PublishedApi::isVisible)
            .flatMap(PublishedApi::reachedBy)
            .filter(each -> all.contain(each.getName()))
            .forEach(found::add);
      }
    }
    return stable;
  }

  /**
   * Returns the classes of the SPI that no contract needs. In a package with stable classes, the
   * contracts are these, the interfaces, and the classes that the package's rules name.
   */
  static List<JavaClass> straysOfSpi(Collection<JavaClass> stable) {
    List<JavaClass> spi =
        Product.mainClasses().stream()
            .filter(type -> "spi".equals(Product.moduleOf(type)))
            .toList();
    Set<String> packages =
        stable.stream().map(JavaClass::getPackageName).collect(Collectors.toSet());
    Set<String> inRules =
        find(CLASS_NAME, List.of("spi/src/main"), "package-info.java").collect(Collectors.toSet());
    Deque<JavaClass> found = new ArrayDeque<>();
    spi.stream()
        .filter(type -> packages.contains(type.getPackageName()))
        .filter(type ->
            stable.contains(type) || type.isInterface() || inRules.contains(type.getSimpleName()))
        .forEach(found::add);
    Set<JavaClass> strays = new HashSet<>(spi);
    while (!found.isEmpty()) {
      JavaClass type = found.remove();
      if (strays.remove(type)) {
        type.getDirectDependenciesFromSelf().forEach(each -> found.add(each.getTargetClass()));
        spi.stream()
            .filter(each -> each.getName().startsWith(type.getName() + "$"))
            .forEach(found::add);
      }
    }
    return strays.stream().filter(JavaClass::isTopLevelClass).toList();
  }

  static boolean isPublishable(JavaClass type) {
    return PUBLISHABLE.matcher(type.getName()).matches()
        || (type.isAnnotatedWith(Module.class) && type.getSimpleName().endsWith("Module"));
  }

  private static Stream<JavaClass> reachedBy(JavaClass type) {
    Stream<JavaClass> cases =
        type.reflect().isSealed() ? type.getSubclasses().stream() : Stream.empty();
    Stream<JavaClass> ofMembers =
        type.getAllMembers().stream()
            .filter(member -> isVisible(member) && !isOpaque(type))
            .flatMap(PublishedApi::typesOf)
            .flatMap(each -> each.getAllInvolvedRawTypes().stream());
    return Stream.of(type.getAllClassesSelfIsAssignableTo().stream(), cases, ofMembers)
        .flatMap(each -> each);
  }

  /** Programs name a module, and only pass on what the simulator's parts hold. */
  private static boolean isOpaque(JavaClass type) {
    return type.isAnnotatedWith(Module.class) || type.getName().endsWith(".simulator.parts.Parts");
  }

  private static Stream<? extends JavaType> typesOf(JavaMember member) {
    return member instanceof JavaCodeUnit code
        ? Stream.of(
                code.getParameterTypes(), code.getExceptionTypes(), List.of(code.getReturnType()))
            .flatMap(List::stream)
        : Stream.of(((JavaField) member).getType());
  }

  private static boolean isVisible(HasModifiers declared) {
    return declared.getModifiers().contains(JavaModifier.PUBLIC)
        || declared.getModifiers().contains(JavaModifier.PROTECTED);
  }

  private static Stream<String> find(Pattern pattern, List<String> directories, String suffix) {
    Path root = SourceTree.ofThisBuild().root();
    return directories.stream()
        .flatMap(name -> new SourceTree(root.resolve(name)).filesEndingIn(suffix).stream())
        .flatMap(file -> pattern.matcher(SourceTree.read(file)).results())
        .map(MatchResult::group);
  }
}
