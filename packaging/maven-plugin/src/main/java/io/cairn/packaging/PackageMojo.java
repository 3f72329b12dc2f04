// SPDX-License-Identifier: Apache-2.0
package io.cairn.packaging;

import io.cairn.packaging.Recipe.Format;
import java.io.File;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import javax.inject.Inject;
import org.apache.maven.artifact.Artifact;
import org.apache.maven.execution.MavenSession;
import org.apache.maven.plugin.AbstractMojo;
import org.apache.maven.plugin.MojoExecutionException;
import org.apache.maven.plugins.annotations.LifecyclePhase;
import org.apache.maven.plugins.annotations.Mojo;
import org.apache.maven.plugins.annotations.Parameter;
import org.apache.maven.plugins.annotations.ResolutionScope;
import org.apache.maven.project.MavenProject;
import org.apache.maven.project.ProjectBuilder;
import org.apache.maven.toolchain.Toolchain;
import org.apache.maven.toolchain.ToolchainManager;
import org.eclipse.aether.RepositorySystem;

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

  /** The name of the distribution in {@code --version}, and of its archive and Debian package. */
  @Parameter(defaultValue = "${project.artifactId}")
  private String name;

  /**
   * The output format. {@code gz} and {@code xz} produce a compressed archive. {@code directory}
   * produces only the directory. {@code none} is like {@code directory}, but omits the start-up
   * cache. {@code jars} produces only the launchers and the jars, which run on the JDK of the
   * build. Outside Linux, {@code none} means {@code jars}.
   */
  @Parameter(property = "cairn.archive", defaultValue = "gz")
  private String archive;

  /**
   * Whether each direct dependency that lists a plugin, except Cairn's own, gets a class loader and
   * libraries of its own. A plugin that the project's classes refer to is never isolated.
   */
  @Parameter(property = "cairn.isolatePlugins", defaultValue = "false")
  private boolean isolatePlugins;

  /**
   * A JDK 25 for another architecture. The distribution is then built for it, in a directory such
   * as {@code target/arm64}, and has no start-up cache.
   */
  @Parameter(property = "cairn.targetJdk")
  private File targetJdk;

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
  private final RepositorySystem repositories;
  private final ToolchainManager toolchains;

  @Inject
  PackageMojo(ProjectBuilder projects, RepositorySystem repositories, ToolchainManager toolchains) {
    this.projects = projects;
    this.repositories = repositories;
    this.toolchains = toolchains;
  }

  @Override
  public void execute() throws MojoExecutionException {
    try {
      requireServer();
      String system = System.getProperty("os.name");
      String processor = System.getProperty("os.arch");
      Format format = format().on(system, processor);
      if (!FileSystems.getDefault().supportedFileAttributeViews().contains("posix")) {
        getLog().warn("Only the jar is built, because the launchers do not run on " + system);
        return;
      }
      Dependencies dependencies = new Dependencies(project, session, projects, repositories);
      Layout layout =
          Layout.of(dependencies, dependencies.describe(project.getArtifacts()), isolatePlugins);
      layout.warnings().forEach(getLog()::warn);
      List<Library> libraries = new ArrayList<>(List.of(dependencies.own(TRAINING)));
      libraries.addAll(layout.server());
      libraries.add(dependencies.describe(pluginArtifact(TRAINING)));
      Optional<Path> foreignJdk = Optional.empty();
      Optional<Architecture> architecture = Optional.empty();
      if (format != Format.JARS) {
        foreignJdk = Optional.ofNullable(targetJdk).map(File::toPath);
        architecture =
            foreignJdk.isPresent()
                ? Optional.of(RuntimeImage.architectureOf(foreignJdk.get()))
                : Architecture.find(system, processor);
      }
      Recipe recipe =
          new Recipe(
              name,
              libraries,
              layout.plugins(),
              layout.tools(),
              jdk(),
              foreignJdk,
              architecture,
              modules,
              trainingArguments,
              format,
              pluginArtifact(PLUGIN).getFile().toPath());
      Path target =
          Path.of(
              project.getBuild().getDirectory(),
              foreignJdk.isPresent() ? architecture.orElseThrow().label() : "");
      new Assembly(recipe, target, Programs::execute, getLog()::info).run().forEach(getLog()::warn);
    } catch (IOException | IllegalArgumentException e) {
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
      case "jars" -> Format.JARS;
      default ->
          throw new IllegalArgumentException(
              "no archive format '"
                  + archive
                  + "'; the choices are [gz, xz, directory, none, jars]");
    };
  }

  private Path jdk() {
    Toolchain toolchain = toolchains.getToolchainFromBuildContext("jdk", session);
    String java = toolchain == null ? null : toolchain.findTool("java");
    return java == null
        ? Path.of(System.getProperty("java.home"))
        : Path.of(java).resolve("../..").normalize();
  }

  private void requireServer() {
    String version = pluginArtifact(PLUGIN).getBaseVersion();
    Artifact server = project.getArtifactMap().get(SERVER);
    if (server == null || !server.getBaseVersion().equals(version)) {
      throw new IllegalArgumentException(
          "the project must depend on %s:%s, the version of this plugin"
              .formatted(SERVER, version));
    }
  }

  private Artifact pluginArtifact(String key) {
    return Objects.requireNonNull(pluginArtifacts.get(key), key);
  }
}
