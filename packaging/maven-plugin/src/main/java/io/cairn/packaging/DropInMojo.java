// SPDX-License-Identifier: Apache-2.0
package io.cairn.packaging;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.inject.Inject;
import org.apache.maven.execution.MavenSession;
import org.apache.maven.plugin.AbstractMojo;
import org.apache.maven.plugin.MojoExecutionException;
import org.apache.maven.plugins.annotations.LifecyclePhase;
import org.apache.maven.plugins.annotations.Mojo;
import org.apache.maven.plugins.annotations.Parameter;
import org.apache.maven.plugins.annotations.ResolutionScope;
import org.apache.maven.project.MavenProject;
import org.apache.maven.project.ProjectBuilder;
import org.eclipse.aether.RepositorySystem;

/**
 * Collects a plugin's jar and its runtime dependencies in {@code target/plugins/ARTIFACT}. A server
 * loads that directory if it is copied into the server's plugin directory.
 */
@Mojo(
    name = "drop-in",
    defaultPhase = LifecyclePhase.PACKAGE,
    requiresDependencyResolution = ResolutionScope.RUNTIME,
    threadSafe = true)
@SuppressWarnings("NullAway.Init") // Maven sets the fields.
public final class DropInMojo extends AbstractMojo {
  @Parameter(defaultValue = "${project}", readonly = true)
  private MavenProject project;

  @Parameter(defaultValue = "${session}", readonly = true)
  private MavenSession session;

  private final ProjectBuilder projects;
  private final RepositorySystem repositories;

  @Inject
  DropInMojo(ProjectBuilder projects, RepositorySystem repositories) {
    this.projects = projects;
    this.repositories = repositories;
  }

  @Override
  public void execute() throws MojoExecutionException {
    Path directory = Path.of(project.getBuild().getDirectory(), "plugins", project.getArtifactId());
    Dependencies dependencies = new Dependencies(project, session, projects, repositories);
    try {
      Library own = dependencies.own();
      if (!own.listsPlugins()) {
        throw new IOException(
            "name the plugin's class in"
                + " src/main/resources/META-INF/services/io.cairn.spi.plugin.Plugin");
      }
      List<Library> libraries = new ArrayList<>(List.of(own));
      libraries.addAll(Dependencies.withoutProvided(dependencies.describe(project.getArtifacts())));
      ClassPath.writePlugin(libraries, directory);
    } catch (IOException | IllegalArgumentException e) {
      throw new MojoExecutionException("cannot collect the plugin: " + e.getMessage(), e);
    }
    getLog().info("The plugin is ready to drop in: " + directory);
  }
}
