// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.frozen;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.consensuspostgres.jdbc.PostgresServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * The stores {@code raft}, {@code archive}, {@code postgres} and, since R9, {@code raised} of one
 * release. Each is a tarball, and a text file with the {@link Report} that the release gave when it
 * opened that tarball itself. These files must never be written again.
 */
record FrozenRelease(String name) {
  static final String DUMP = "schema.sql";

  private static final Path FILES = Path.of("src/test/resources/frozen");

  static List<FrozenRelease> listAll() throws IOException {
    try (Stream<Path> releases = Files.list(FILES)) {
      return releases
          .map(each -> each.getFileName().toString())
          .sorted()
          .map(FrozenRelease::new)
          .toList();
    }
  }

  Path directory() {
    return FILES.resolve(name);
  }

  Path report(String store) {
    return directory().resolve(store + ".txt");
  }

  /** Starts the three members beside their archive, and returns their report. */
  List<String> openCluster(Site site) throws Exception {
    unpack("raft", site);
    unpack("archive", site);
    site.start(site.archiveFlags(), 1, 2, 3);
    return commonReport(site, 2, 3);
  }

  /** Starts the member that has had a restore and a takeover, and returns its report. */
  List<String> openRaised(Site site) throws Exception {
    unpack("raised", site);
    site.start(List.of(), 1);
    return commonReport(site);
  }

  /** Restores the archive to a new cluster, and returns the report of its content. */
  List<String> openArchive(Site site) throws Exception {
    unpack("archive", site);
    site.restore(0);
    site.start(List.of(), 1);
    return Report.ofContent(site.root(1));
  }

  /** Starts one member with its directory and one without, and returns their report. */
  List<String> openSchema(Site site, PostgresServer database) throws Exception {
    unpack("postgres", site);
    database.load(Files.readString(site.directory().resolve(DUMP)));
    // The first member vouches for the dump. Otherwise the second would raise the revision.
    site.start(Site.postgresFlags(database), 1);
    site.start(Site.postgresFlags(database), 2);
    // A member without a directory draws a new id at each run.
    return commonReport(site, 2).stream().filter(line -> !line.contains("name: \"m2\"")).toList();
  }

  void unpack(String store, Site site) throws Exception {
    tar("-xo", store, site);
  }

  void pack(String store, Site site, String... files) throws Exception {
    tar("-cS", store, site, files);
  }

  private static List<String> commonReport(Site site, int... others) throws Exception {
    List<String> first = Report.of(site.root(1));
    for (int number : others) {
      assertThat(Report.of(site.root(number))).as("member %d", number).isEqualTo(first);
    }
    return first;
  }

  private void tar(String mode, String store, Site site, String... files) throws Exception {
    Path tarball = directory().resolve(store + ".tar.xz");
    String[] tar = {
      "tar", mode, "-I", "xz -2", "-f", tarball.toString(), "-C", site.directory().toString()
    };
    Site.run(Stream.of(tar, files).flatMap(Stream::of).toList());
  }
}
