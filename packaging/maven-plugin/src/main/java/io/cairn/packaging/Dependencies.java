// SPDX-License-Identifier: Apache-2.0
package io.cairn.packaging;

import io.cairn.packaging.Library.License;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.maven.RepositoryUtils;
import org.apache.maven.artifact.Artifact;
import org.apache.maven.execution.MavenSession;
import org.apache.maven.model.Dependency;
import org.apache.maven.project.DefaultProjectBuildingRequest;
import org.apache.maven.project.MavenProject;
import org.apache.maven.project.ProjectBuilder;
import org.apache.maven.project.ProjectBuildingException;
import org.apache.maven.project.ProjectBuildingRequest;
import org.eclipse.aether.RepositorySystem;
import org.eclipse.aether.artifact.ArtifactTypeRegistry;
import org.eclipse.aether.collection.CollectRequest;
import org.eclipse.aether.resolution.DependencyRequest;
import org.eclipse.aether.resolution.DependencyResolutionException;
import org.jspecify.annotations.Nullable;

/** Resolves some of a project's dependencies as if it had no others. */
final class Dependencies {
  static final String CAIRN = "io.cairn";

  private final MavenProject project;
  private final MavenSession session;
  private final ProjectBuilder projects;
  private final RepositorySystem repositories;
  private final Map<String, Library> described = new HashMap<>();

  Dependencies(
      MavenProject project,
      MavenSession session,
      ProjectBuilder projects,
      RepositorySystem repositories) {
    this.project = project;
    this.session = session;
    this.projects = projects;
    this.repositories = repositories;
  }

  /** The project's direct dependencies that have one of these scopes. */
  List<Dependency> declared(String... scopes) {
    return project.getDependencies().stream()
        .filter(each -> List.of(scopes).contains(each.getScope()))
        .toList();
  }

  /**
   * Returns the runtime class path of {@code roots}, which begins with the first of them.
   *
   * @param isManaged selects the entries of the project's dependency management that apply
   */
  List<Library> resolve(List<Dependency> roots, Predicate<Dependency> isManaged)
      throws IOException {
    ArtifactTypeRegistry types = session.getRepositorySession().getArtifactTypeRegistry();
    CollectRequest request =
        new CollectRequest().setRepositories(project.getRemoteProjectRepositories());
    request.setRootArtifact(RepositoryUtils.toArtifact(project.getArtifact()));
    roots.forEach(each -> request.addDependency(RepositoryUtils.toDependency(each, types)));
    if (project.getDependencyManagement() != null) {
      project.getDependencyManagement().getDependencies().stream()
          .filter(isManaged)
          .forEach(each -> request.addManagedDependency(RepositoryUtils.toDependency(each, types)));
    }
    try {
      return describe(
          repositories
              .resolveDependencies(
                  session.getRepositorySession(), new DependencyRequest(request, null))
              .getArtifactResults()
              .stream()
              .map(each -> RepositoryUtils.toArtifact(each.getArtifact()))
              .toList());
    } catch (DependencyResolutionException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  /** Describes those of the artifacts that belong on a class path. */
  List<Library> describe(Collection<Artifact> artifacts) throws IOException {
    List<Library> libraries = new ArrayList<>();
    for (Artifact artifact : artifacts) {
      if (artifact.getArtifactHandler().isAddedToClasspath()) {
        libraries.add(describe(artifact));
      }
    }
    return libraries;
  }

  Library describe(Artifact artifact) throws IOException {
    Library library = described.get(artifact.getId());
    if (library == null) {
      try {
        library = library(artifact, pomOf(artifact));
      } catch (ProjectBuildingException e) {
        throw new IOException(e.getMessage(), e);
      }
      described.put(artifact.getId(), library);
    }
    return library;
  }

  /** Describes the project's own jar. */
  Library own(String... alsoRequired) {
    return library(project.getArtifact(), project, alsoRequired);
  }

  /** Leaves out the libraries that a plugin gets from the server. */
  static List<Library> withoutProvided(List<Library> libraries) {
    List<String> provided = List.of(CAIRN + ":cairn-spi", CAIRN + ":cairn-internal");
    return libraries.stream().filter(each -> !provided.contains(each.key())).toList();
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
