// SPDX-License-Identifier: Apache-2.0
package io.cairn.packaging;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.maven.artifact.versioning.ComparableVersion;
import org.apache.maven.model.Dependency;

/**
 * Divides a project's jars among the server, the isolated plugins and the tools.
 *
 * @param server the server's class path, without the project's own jar
 * @param warnings the libraries that a dependency gets in another major version than it asks for
 */
record Layout(
    List<Library> server,
    Map<String, List<Library>> plugins,
    Map<String, List<Library>> tools,
    List<String> warnings) {
  /** Maps the artifact of each tool to its command in {@code cairnutl}. */
  private static final Map<String, String> TOOLS =
      Map.of("cairn-benchmarks", "benchmark", "cairn-conformance-tests", "kit");

  private static final String PASSED_ON = "com.google.protobuf:protobuf-java-util";

  /** Each dot also matches the slash that class files use. */
  private static final Pattern PASSED_ON_PACKAGES =
      Pattern.compile("com.google.protobuf.util|io.grpc.(protobuf.)?services");

  /**
   * Computes the layout.
   *
   * @param classPath the project's runtime class path, as Maven has resolved it
   */
  static Layout of(Dependencies dependencies, List<Library> classPath, boolean isolatesPlugins)
      throws IOException {
    List<Dependency> own = new ArrayList<>();
    List<Dependency> isolated = new ArrayList<>();
    List<Dependency> others = new ArrayList<>();
    for (Dependency each : dependencies.declared("compile", "runtime")) {
      (isCairns(each)
              ? own
              : isolatesPlugins && isIsolable(each, classPath, dependencies.own())
                  ? isolated
                  : others)
          .add(each);
    }
    List<Library> server =
        isolated.isEmpty() ? classPath : dependencies.resolve(concat(own, others), each -> true);
    List<String> declared = others.stream().map(Layout::key).toList();
    List<Library> foreign = new ArrayList<>(List.of(dependencies.own()));
    List<String> warnings = new ArrayList<>();
    if (!others.isEmpty()) {
      List<Library> needed = dependencies.resolve(own, each -> true);
      requireVersions(needed, server, declared);
      for (Dependency other : others) {
        warnings.addAll(
            findOtherMajors(dependencies.resolve(List.of(other), Layout::isCairns), server));
      }
      server.stream()
          .filter(each -> !needed.contains(each) || declared.contains(each.key()))
          .forEach(foreign::add);
    }

    Map<String, List<Library>> plugins = new TreeMap<>();
    for (Dependency plugin : isolated) {
      // The BOM's versions of libraries are meant for the server. The other dependencies, such as a
      // JDBC driver, may be meant for the plugin.
      plugins.put(
          plugin.getGroupId() + "." + plugin.getArtifactId(),
          Dependencies.withoutProvided(
              dependencies.resolve(concat(List.of(plugin), others), Layout::isCairns)));
    }
    Map<String, List<Library>> tools = new TreeMap<>();
    for (Dependency tool : dependencies.declared("provided")) {
      if (isCairns(tool) && TOOLS.containsKey(tool.getArtifactId())) {
        tools.put(
            TOOLS.get(tool.getArtifactId()), dependencies.resolve(List.of(tool), each -> true));
      }
    }
    return new Layout(withoutUnused(server, foreign), plugins, tools, warnings);
  }

  /**
   * Leaves out the library that Cairn only passes on to programs, unless a foreign jar needs it,
   * directly or through gRPC's services.
   */
  static List<Library> withoutUnused(List<Library> classPath, List<Library> foreign)
      throws IOException {
    for (Library library : foreign) {
      if (library.requires().contains(PASSED_ON) || library.hasClassThatNames(PASSED_ON_PACKAGES)) {
        return classPath;
      }
    }
    return classPath.stream().filter(each -> !each.key().equals(PASSED_ON)).toList();
  }

  /**
   * Fails if the class path has another version of a library that the server needs. Maven picks the
   * version that is nearest to the project, however old it is.
   *
   * @param declared the project's direct dependencies, which may be newer than the server's
   */
  static void requireVersions(List<Library> needed, List<Library> classPath, List<String> declared)
      throws IOException {
    List<String> conflicts = new ArrayList<>();
    for (Library wanted : needed) {
      for (Library found : classPath) {
        if (!found.key().equals(wanted.key()) || needed.contains(found)) {
          continue;
        }
        int order =
            new ComparableVersion(found.version())
                .compareTo(new ComparableVersion(wanted.version()));
        if (order < 0 || (order > 0 && !declared.contains(found.key()))) {
          List<String> users =
              classPath.stream()
                  .filter(each -> !needed.contains(each) && each.requires().contains(found.key()))
                  .map(Library::key)
                  .toList();
          conflicts.add(
              "the server needs %s %s, but %s would replace it with %s"
                  .formatted(
                      wanted.key(),
                      wanted.version(),
                      users.isEmpty() ? "the project" : String.join(" or ", users),
                      found.version()));
        }
      }
    }
    if (!conflicts.isEmpty()) {
      throw new IOException(
          String.join("; ", conflicts)
              + ". Set the property cairn.isolatePlugins to true to give each plugin its own"
              + " libraries, or choose one version in <dependencyManagement>");
    }
  }

  /**
   * Describes the libraries that the class path has in another major version than a dependency asks
   * for. The BOM replaces them without a conflict.
   *
   * @param wanted the class path of the dependency alone, which begins with its own jar
   */
  static List<String> findOtherMajors(List<Library> wanted, List<Library> classPath) {
    List<String> warnings = new ArrayList<>();
    for (Library asked : wanted) {
      for (Library found : classPath) {
        if (found.key().equals(asked.key()) && !major(found).equals(major(asked))) {
          warnings.add(
              ("%s asks for %s %s, but gets %s. If it is a plugin and fails, let"
                      + " cairn.isolatePlugins give it its own libraries")
                  .formatted(wanted.get(0).key(), asked.key(), asked.version(), found.version()));
        }
      }
    }
    return warnings;
  }

  private static String major(Library library) {
    return library.version().split("\\.", 2)[0];
  }

  /** A plugin that the project names, as in its Dagger component, must be on the class path. */
  private static boolean isIsolable(Dependency dependency, List<Library> classPath, Library project)
      throws IOException {
    for (Library library : classPath) {
      if (library.key().equals(key(dependency)) && library.listsPlugins()) {
        return !project.refersTo(library);
      }
    }
    return false;
  }

  private static boolean isCairns(Dependency dependency) {
    return dependency.getGroupId().equals(Dependencies.CAIRN);
  }

  private static String key(Dependency dependency) {
    return dependency.getGroupId() + ":" + dependency.getArtifactId();
  }

  private static List<Dependency> concat(List<Dependency> first, List<Dependency> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }
}
