// SPDX-License-Identifier: Apache-2.0
package io.cairn.packaging;

import io.cairn.packaging.Library.License;
import io.cairn.packaging.Recipe.Format;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import javax.inject.Inject;
import org.apache.maven.artifact.Artifact;
import org.apache.maven.execution.MavenSession;
import org.apache.maven.plugin.AbstractMojo;
import org.apache.maven.plugin.MojoExecutionException;
import org.apache.maven.plugins.annotations.LifecyclePhase;
import org.apache.maven.plugins.annotations.Mojo;
import org.apache.maven.plugins.annotations.Parameter;
import org.apache.maven.plugins.annotations.ResolutionScope;
import org.apache.maven.project.DefaultProjectBuildingRequest;
import org.apache.maven.project.MavenProject;
import org.apache.maven.project.ProjectBuilder;
import org.apache.maven.project.ProjectBuildingException;
import org.apache.maven.project.ProjectBuildingRequest;
import org.apache.maven.toolchain.Toolchain;
import org.apache.maven.toolchain.ToolchainManager;
import org.jspecify.annotations.Nullable;

/**
 * Packages the project's jar and its runtime dependencies as a Cairn distribution: the directory
 * {@code target/cairn} and its archive.
 */
@Mojo(
    name = "package",
    defaultPhase = LifecyclePhase.PACKAGE,
    requiresDependencyResolution = ResolutionScope.RUNTIME,
    threadSafe = true)
@SuppressWarnings("NullAway.Init") // Maven sets the fields.
public final class PackageMojo extends AbstractMojo {
  private static final String PLUGIN = "io.cairn:cairn-maven-plugin";
  private static final String SERVER = "io.cairn:cairn-server";
  private static final String TRAINING = "io.cairn:cairn-training";

  /** The first part of the archive's file name. */
  @Parameter(defaultValue = "${project.artifactId}")
  private String name;

  /**
   * The output format. {@code gz} and {@code xz} produce a compressed archive. {@code directory}
   * produces only the directory. {@code none} is like {@code directory}, but omits the start-up
   * cache.
   */
  @Parameter(property = "cairn.archive", defaultValue = "gz")
  private String archive;

  /** Additional JDK modules that plugins need, beyond the modules that the server needs. */
  @Parameter private List<String> modules = List.of();

  /** Additional server options that the members need in order to start during the training run. */
  @Parameter private List<String> trainingArguments = List.of();

  @Parameter(defaultValue = "${project}", readonly = true)
  private MavenProject project;

  @Parameter(defaultValue = "${session}", readonly = true)
  private MavenSession session;

  @Parameter(defaultValue = "${plugin.artifactMap}", readonly = true)
  private Map<String, Artifact> pluginArtifacts;

  private final ProjectBuilder projects;
  private final ToolchainManager toolchains;

  @Inject
  PackageMojo(ProjectBuilder projects, ToolchainManager toolchains) {
    this.projects = projects;
    this.toolchains = toolchains;
  }

  @Override
  public void execute() throws MojoExecutionException {
    try {
      Recipe recipe =
          new Recipe(
              name,
              libraries(),
              jdk(),
              Architecture.of(System.getProperty("os.name"), System.getProperty("os.arch")),
              modules,
              trainingArguments,
              format(),
              pluginArtifact(PLUGIN).getFile().toPath());
      Path target = Path.of(project.getBuild().getDirectory());
      new Assembly(recipe, target, Programs::execute, getLog()::info).run().forEach(getLog()::warn);
    } catch (IOException | ProjectBuildingException | IllegalArgumentException e) {
      throw new MojoExecutionException("cannot package the distribution: " + e.getMessage(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new MojoExecutionException("packaging was interrupted", e);
    }
  }

  private Format format() {
    return switch (archive) {
      case "gz" -> Format.GZ;
      case "xz" -> Format.XZ;
      case "directory" -> Format.DIRECTORY;
      case "none" -> Format.NONE;
      default ->
          throw new IllegalArgumentException(
              "no archive format '" + archive + "'; the choices are [gz, xz, directory, none]");
    };
  }

  private Path jdk() {
    Toolchain toolchain = toolchains.getToolchainFromBuildContext("jdk", session);
    String java = toolchain == null ? null : toolchain.findTool("java");
    return java == null
        ? Path.of(System.getProperty("java.home"))
        : Path.of(java).resolve("../..").normalize();
  }

  private List<Library> libraries() throws ProjectBuildingException {
    String version = pluginArtifact(PLUGIN).getBaseVersion();
    Artifact server = project.getArtifactMap().get(SERVER);
    if (server == null || !server.getBaseVersion().equals(version)) {
      throw new IllegalArgumentException(
          "the project must depend on %s:%s, the version of this plugin"
              .formatted(SERVER, version));
    }
    List<Library> libraries =
        new ArrayList<>(List.of(library(project.getArtifact(), project, TRAINING)));
    for (Artifact artifact : project.getArtifacts()) {
      if (artifact.getArtifactHandler().isAddedToClasspath()) {
        libraries.add(library(artifact, pomOf(artifact)));
      }
    }
    Artifact training = pluginArtifact(TRAINING);
    libraries.add(library(training, pomOf(training)));
    return libraries;
  }

  private Artifact pluginArtifact(String key) {
    return Objects.requireNonNull(pluginArtifacts.get(key), key);
  }

  private MavenProject pomOf(Artifact artifact) throws ProjectBuildingException {
    ProjectBuildingRequest request =
        new DefaultProjectBuildingRequest(session.getProjectBuildingRequest())
            .setRemoteRepositories(project.getRemoteArtifactRepositories())
            .setProcessPlugins(false)
            .setResolveDependencies(false)
            .setValidationLevel(0); // Published POMs cannot be corrected.
    return projects.build(artifact, true, request).getProject();
  }

  private static Library library(Artifact artifact, MavenProject pom, String... alsoRequired) {
    if (artifact.getFile() == null || !artifact.getFile().isFile()) {
      throw new IllegalArgumentException(artifact + " has no jar yet; run 'mvn package'");
    }
    List<License> licenses =
        pom.getLicenses().stream()
            .map(each -> new License(text(each.getName()), text(each.getUrl())))
            .toList();
    Stream<String> declared =
        pom.getDependencies().stream()
            .filter(each -> !Artifact.SCOPE_TEST.equals(each.getScope()))
            .map(each -> each.getGroupId() + ":" + each.getArtifactId());
    return new Library(
        artifact.getGroupId(),
        artifact.getArtifactId(),
        artifact.getBaseVersion(),
        text(artifact.getClassifier()),
        artifact.getFile().toPath(),
        licenses,
        Stream.concat(declared, Stream.of(alsoRequired)).toList());
  }

  private static String text(@Nullable String value) {
    return value == null ? "" : value.strip();
  }
}
