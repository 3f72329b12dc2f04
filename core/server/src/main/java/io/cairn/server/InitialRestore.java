// SPDX-License-Identifier: Apache-2.0
package io.cairn.server;

import static io.cairn.spi.environment.EventLog.field;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.cairn.environment.DirectoryStore;
import io.cairn.environment.FileFailure;
import io.cairn.kernel.directory.MemberDirectory;
import io.cairn.member.FirstState;
import io.cairn.member.InitialCluster;
import io.cairn.member.StartRefusal;
import io.cairn.operations.ClusterFounding;
import io.cairn.operations.OptionValues;
import io.cairn.operations.ProgressLine;
import io.cairn.operations.ToolException;
import io.cairn.operations.restore.ArchiveRestore;
import io.cairn.operations.restore.OpenArchive;
import io.cairn.operations.restore.RestoredMember;
import io.cairn.operations.restore.SnapshotRestore;
import io.cairn.server.config.ClusterOptions;
import io.cairn.server.config.FirstStateOptions;
import io.cairn.server.config.ServerConfig;
import io.cairn.server.plugins.Choice;
import io.cairn.spi.archive.ObjectStore;
import io.cairn.spi.consensus.SharedLogPlugin;
import io.cairn.spi.environment.Disk;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.storage.StorageException;
import io.cairn.spi.store.Bytes;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Implements {@code --initial-restore} (decision 046).
 *
 * <p>The first of the initial members restores a cluster of one, and the others join it. The
 * options may outlive all data directories, so the restore leaves a receipt at its source, and
 * never runs if it finds one.
 */
final class InitialRestore implements FirstState {
  private static final String STAGING = "restoring";

  private interface ReceiptsAction {
    void run(ObjectStore receipts) throws IOException;
  }

  private final ServerConfig config;
  private final FirstStateOptions options;
  private final InitialCluster cluster;
  private final MemberParts parts;
  private final Optional<ObjectStore> archive;

  private InitialRestore(ServerConfig config, MemberParts parts, Optional<ObjectStore> archive) {
    this.config = config;
    this.options = config.get(FirstStateOptions.GIVEN).orElseThrow();
    this.cluster = config.get(ClusterOptions.ORIGIN);
    this.parts = parts;
    this.archive = archive;
  }

  /**
   * Returns nothing without the options, and for all members but the one whose name sorts first.
   */
  static Optional<InitialRestore> of(
      ServerConfig config, MemberParts parts, Optional<ObjectStore> archive) {
    if (config.get(FirstStateOptions.GIVEN).isEmpty()) {
      return Optional.empty();
    }
    if (parts.chosen(Choice.CONSENSUS).plugin() instanceof SharedLogPlugin) {
      throw new StartRefusal(
          "--initial-restore does not work with a log in a database; restore with cairnutl");
    }
    return config.get(ClusterOptions.ORIGIN).initial().keySet().stream()
        .min(Comparator.naturalOrder())
        .filter(config.name()::equals)
        .map(_ -> new InitialRestore(config, parts, archive));
  }

  @Override
  public void restore() {
    try {
      useReceipts(this::restoreOnce);
    } catch (IOException e) {
      throw new StartRefusal("cannot begin a new cluster: " + FileFailure.describe(e), e);
    }
  }

  /**
   * Leaves the receipt of a restore that has not run, because the cluster had data. Otherwise it
   * would run after a later loss of all volumes. The source may be slow, so the start does not
   * wait.
   */
  void expire() {
    parts
        .scheduler()
        .lane("restore-receipt")
        .execute(() -> {
          try {
            useReceipts(this::leaveMissingReceipt);
          } catch (IOException e) {
            parts
                .log()
                .warn(
                    "cannot check the receipt of --initial-restore; remove that option, or it may"
                        + " run after a loss of all volumes",
                    field("error", FileFailure.describe(e)));
          }
        });
  }

  private void leaveMissingReceipt(ObjectStore receipts) throws IOException {
    if (receipts.get(receipt()).isEmpty()) {
      receipts.put(receipt(), Bytes.utf8(request()));
      parts
          .log()
          .warn(
              "--initial-restore has not run, because the cluster has data; to restore, start with"
                  + " empty volumes and another --initial-restore-id (in the chart, restore.id)",
              field("receipt", receipt()));
    }
  }

  private void useReceipts(ReceiptsAction action) throws IOException {
    if (isFromArchive()) {
      action.run(archive.orElseThrow());
    } else {
      try (ObjectStore directory = new DirectoryStore(file().resolveSibling(""))) {
        action.run(directory);
      }
    }
  }

  private boolean isFromArchive() {
    return options.source().equals(FirstStateOptions.ARCHIVE);
  }

  private Path file() {
    return Path.of(options.source()).toAbsolutePath();
  }

  /** Receipts are found by this text, so it must stay the same in all releases. */
  private String request() {
    return "member %s\nsource %s\noptions %s\nid %s\n"
        .formatted(
            peerUrls(),
            options.source(),
            String.join(" ", new TreeSet<>(options.arguments())),
            options.id());
  }

  private String receipt() {
    return "restored-" + UUID.nameUUIDFromBytes(request().getBytes(UTF_8));
  }

  private void restoreOnce(ObjectStore receipts) throws IOException {
    String receipt = receipt();
    if (receipts.get(receipt).isPresent()) {
      throw new StartRefusal(
          ("no member has data, but a cluster has already run with this restore option (receipt"
               + " '%s'), so the restore would discard its writes; mount the members' volumes, or"
               + " select a newer state. To restore anyway, change --initial-restore-id (in the"
               + " chart, restore.id)")
              .formatted(receipt));
    }
    requireWritable(receipts);
    Path staging = config.dataDir().resolve(STAGING);
    delete(staging); // An earlier attempt may have been interrupted.
    // With its own token, a repeated restore is a stranger to the volumes of the former one.
    restore(soleMember(staging, cluster.token() + "-" + receipt));
    // The receipt comes first. A crash before the move then needs a new id, but no store ever
    // serves without its receipt.
    receipts.put(receipt, Bytes.utf8(request()));
    Path member = config.dataDir().resolve(MemberDirectory.MEMBER);
    delete(member); // It holds only the lock.
    Files.move(staging.resolve(MemberDirectory.MEMBER), member, StandardCopyOption.ATOMIC_MOVE);
    parts.get(Disk.class).syncDirectory("");
    delete(staging);
    parts
        .log()
        .info(
            "restored a new cluster, which the other members can join",
            field("source", options.source()),
            field("receipt", receipt));
  }

  /** A restore may take long, and would be in vain without its receipt. */
  private void requireWritable(ObjectStore receipts) {
    String probe = receipt() + "-probe";
    try {
      receipts.put(probe, Bytes.utf8(request()));
    } catch (IOException e) {
      throw new StartRefusal(
          "--initial-restore cannot write its receipt into "
              + (isFromArchive()
                  ? "the archive: " + FileFailure.describe(e)
                  : "'%s'; mount a writable directory that holds the backup and has free space, not the file alone"
                      .formatted(file().resolveSibling(""))),
          e);
    }
    try {
      receipts.delete(probe);
    } catch (IOException e) {
      // An archive may forbid deletions, which a restore does not need.
      parts.log().warn("cannot delete an unused object", field("error", FileFailure.describe(e)));
    }
  }

  private void restore(RestoredMember.Target target) {
    EventLog log = parts.log();
    ProgressLine progress =
        new ProgressLine(line -> log.info("restoring", field("progress", line)), parts.time());
    OptionValues values = OptionValues.parse(options.arguments());
    ToolParts tool = ToolParts.of(parts.settings());
    try {
      var member = new RestoredMember(target, tool, new RestoredFounding(tool), log, progress);
      if (isFromArchive()) {
        try (var source =
            new OpenArchive(values, tool.openArchive(List.of(), Optional.empty()), log, progress)) {
          new ArchiveRestore(values).into(member, source);
        }
      } else {
        new SnapshotRestore(file().toString(), values).into(member, log, progress);
      }
    } catch (FileSystemException e) {
      throw failure(FileFailure.describe(e));
    } catch (IOException | ToolException | StorageException | IllegalStateException e) {
      throw failure(String.valueOf(e.getMessage()));
    }
  }

  private static StartRefusal failure(String message) {
    return new StartRefusal("--initial-restore has failed: " + message);
  }

  private RestoredMember.Target soleMember(Path dataDir, String token) {
    String members =
        cluster.advertisedPeerUrls().stream()
            .map(url -> cluster.self() + "=" + url)
            .collect(Collectors.joining(","));
    return new RestoredMember.Target(
        new ClusterFounding.Origin(cluster.self(), members, token, peerUrls()),
        dataDir,
        Optional.empty(),
        parts.backendStack().name(),
        parts.chosen(Choice.CONSENSUS).name(),
        Optional.empty());
  }

  private String peerUrls() {
    return String.join(",", cluster.advertisedPeerUrls());
  }

  private static void delete(Path directory) throws IOException {
    if (Files.exists(directory)) {
      try (Stream<Path> files = Files.walk(directory)) {
        for (Path file : files.toList().reversed()) {
          Files.delete(file);
        }
      }
    }
  }
}
