// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.cairn.apiprotos.etcdserverpb.RangeResponse;
import io.cairn.archive.format.ArchiveKeys;
import io.cairn.archive.format.Timeline;
import io.cairn.endtoend.Cairnutl;
import io.cairn.endtoend.Concurrent;
import io.cairn.endtoend.Eventually;
import io.cairn.endtoend.ServerProcess;
import io.cairn.endtoend.archive.SeaweedFs;
import io.cairn.endtoend.monitoring.MetricsPage;
import io.cairn.spi.archive.ObjectStore;
import io.cairn.spi.store.Bytes;
import java.net.URI;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows the advice of the archive's messages and of {@code docs/operate/archive.md}. The member
 * runs on RocksDB, archives to S3, and is always stopped with SIGKILL.
 */
@Concurrent
@Tag("soak")
final class ArchiveRemediesIT {
  private static final String URL = SeaweedFs.BUCKET + "remedies";

  @TempDir Path folder;

  private final List<String> archive = new ArrayList<>(List.of("--archive-url=" + URL));

  /** All keys at each revision. */
  private final Map<Long, RangeResponse> states = new TreeMap<>();

  private long highestRevision;

  @Test
  void adviceKeepsKeysAndRevisions() throws Exception {
    Path key = Files.writeString(folder.resolve("key"), "5".repeat(64));
    try (SeaweedFs s3 = new SeaweedFs(Files.createDirectory(folder.resolve("s3")))) {
      archive.addAll(s3.tlsFlags());
      archive.add("--archive-key-file=" + key);
      s3.awaitReady();
      try (Cluster cluster =
              Cluster.start(
                  "archive-remedies",
                  1,
                  folder,
                  Stream.concat(archive.stream(), Stream.of("--backend=rocksdb"))
                      .toArray(String[]::new));
          ObjectStore store = SeaweedFs.open(URL, s3.tlsFlags())) {
        ClusterMember member = cluster.members().getFirst();
        writeAndArchive(member);
        Timeline timeline =
            new Timeline(store, Timeline.listNames(store).getFirst(), ArchiveKeys.NONE);
        archive.add("--timeline=" + timeline.name());

        Instant unarchived = forgetKeyAndBringItBack(member, key);
        String unknownTime = refusal("--to-time=" + unarchived);
        loseKeyAndAcceptThat(member, key);
        long intact = highestRevision;
        writeAndArchive(member);
        member.kill();
        store.put(timeline.path(timeline.findNewest().orElseThrow().name()), Bytes.utf8("x"));
        String damage = refusal();

        assertThat(revisionAfter("can be restored is ", damage)).isEqualTo(intact);
        assertRestores(member, intact);
        // The second restore goes back further, which needs the first key.
        Files.writeString(key, "6".repeat(64) + "\n" + "5".repeat(64));
        assertRestores(member, revisionAfter("between revision ", unknownTime));
      }
    }
  }

  /** Returns a time between two writes that the member has archived only after a crash. */
  private Instant forgetKeyAndBringItBack(ClusterMember member, Path key) throws Exception {
    member.removeFlag("--archive-key-file=" + key);
    restart(member);
    write(member);
    member.awaitLogged("has no --archive-key-file");
    Instant between = Instant.ofEpochMilli(System.currentTimeMillis());
    write(member);
    restart(member, "--archive-key-file=" + key);
    writeAndArchive(member);
    return between;
  }

  private void loseKeyAndAcceptThat(ClusterMember member, Path key) throws Exception {
    Files.writeString(key, "6".repeat(64));
    restart(member);
    member.awaitLogged("not in this member's --archive-key-file");
    restart(member, "--archive-accept-key-loss");
    writeAndArchive(member);
  }

  private void assertRestores(ClusterMember member, long revision) throws Exception {
    member.wipe();
    ServerProcess.Ended ended =
        restore(
            "--to-revision=" + revision,
            "--backend=rocksdb",
            "--name=" + member.name(),
            "--data-dir=" + member.dataDir(),
            "--initial-advertise-peer-urls=" + member.peerUrl(),
            "--initial-cluster=" + member.name() + "=" + member.peerUrl());
    assertThat(ended.exitCode()).as("%s", ended.lines()).isZero();
    member.flags("--archive-accept-key-loss=false");
    member.start();

    RangeResponse restored = member.client().getAll();
    assertThat(restored.getKvsList())
        .isNotEmpty()
        .isEqualTo(Objects.requireNonNull(states.get(revision)).getKvsList());
    assertThat(restored.getHeader().getRevision()).isGreaterThan(highestRevision);
    writeAndArchive(member);
    member.kill();
  }

  private static void restart(ClusterMember member, String... flags) throws Exception {
    member.kill();
    member.flags(flags);
    member.start();
  }

  private void write(ClusterMember member) {
    ByteString name = ByteString.copyFromUtf8("key-" + states.size());
    highestRevision = member.client().put(name, name);
    states.put(highestRevision, member.client().getAll());
  }

  private void writeAndArchive(ClusterMember member) throws Exception {
    write(member);
    Eventually.holds(
        "the archive has the write",
        Cluster.PATIENCE,
        () ->
            MetricsPage.at(URI.create(member.endpoint())).sum("cairn_archive_revision")
                == highestRevision);
  }

  private static long revisionAfter(String words, String message) {
    Matcher found = Pattern.compile(words + "(\\d+)").matcher(message);
    assertThat(found.find()).as(message).isTrue();
    return Long.parseLong(found.group(1));
  }

  private String refusal(String... options) throws Exception {
    Path data = folder.resolve("refused");
    ServerProcess.Ended ended =
        restore(
            Stream.concat(Stream.of(options), Stream.of("--data-dir=" + data))
                .toArray(String[]::new));
    assertThat(ended.exitCode()).as("%s", ended.lines()).isNotZero();
    assertThat(data).doesNotExist();
    return String.join("\n", ended.lines());
  }

  private ServerProcess.Ended restore(String... options) throws Exception {
    List<String> command = new ArrayList<>(List.of("archive", "restore"));
    command.addAll(List.of(options));
    command.addAll(archive);
    return Cairnutl.run(command);
  }
}
