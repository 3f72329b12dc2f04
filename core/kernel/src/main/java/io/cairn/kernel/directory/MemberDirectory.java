// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.directory;

import io.cairn.spi.environment.Disk;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/**
 * The {@code member} subdirectory of a data directory.
 *
 * <table>
 *   <caption>Its content</caption>
 *   <tr><td>{@code FORMAT}</td><td>the identity of the member; read before anything else, rewritten
 *   at each start</td></tr>
 *   <tr><td>{@code CURRENT}</td><td>the name of the engine's directory in use; during an
 *   {@link EngineSwap} also its backend, which then overrides the one in FORMAT</td></tr>
 *   <tr><td>{@code CURRENT.check}</td><td>a copy of that name, which reveals damage</td></tr>
 *   <tr><td>{@code engine-<n>}</td><td>a storage engine's files</td></tr>
 *   <tr><td>{@code engine-<n>.complete}</td><td>marks a received snapshot as complete; see
 *   {@link EngineDirectories}</td></tr>
 *   <tr><td>{@code engine-<n>.migrating}</td><td>marks the directory of a new backend; see
 *   {@link EngineSwap}</td></tr>
 *   <tr><td>{@code engine-<n>.damaged}</td><td>marks an engine that must be rebuilt; see
 *   {@link DamageMarks}</td></tr>
 *   <tr><td>{@code INDEX}</td><td>an image of the key index, which is only a cache; see
 *   {@link ImageLocation}</td></tr>
 *   <tr><td>{@code LISTEN}</td><td>in the container image: whether the member has listened for
 *   clients on all addresses</td></tr>
 *   <tr><td>{@code FORCED}, {@code OUSTED} and others</td><td>what a run tells later starts; see
 *   {@code Marks} of the module {@code member}</td></tr>
 *   <tr><td>{@code PEER-KEY}</td><td>the key by which the members recognize each other; the peer
 *   network writes it</td></tr>
 *   <tr><td>{@code wal}</td><td>the consensus log</td></tr>
 *   <tr><td>{@code RESTORING}</td><td>without {@code FORMAT}: a restore was interrupted; see
 *   {@link NewDirectory}</td></tr>
 * </table>
 *
 * <p>{@code FORMAT} and {@code CURRENT} are replaced by writing a new file, syncing it, renaming it
 * and syncing the directory. So a crash leaves either the old or the new file. {@code FORMAT}
 * carries a checksum.
 *
 * <p><b>Failure.</b> {@link IllegalStateException} for a directory that this member must not use;
 * the message says why and what to do. {@link IOException} if the directory cannot be read or
 * written. <b>Threads.</b> One thread uses this class, at startup.
 */
public final class MemberDirectory {
  /**
   * The name of the subdirectory that holds the member's files. The subdirectory exists once the
   * member has been started.
   */
  public static final String MEMBER = "member";

  /** The directory of the consensus log. */
  public static final String WAL = MEMBER + "/wal";

  /** The remedy for a data directory that cannot be used any more. */
  static final String REPLACE_MEMBER =
      "Remove the member and add it again with an empty data directory, which --auto-rejoin does."
          + " If it is the only member, restore a backup";

  private static final String FORMAT = MEMBER + "/FORMAT";
  static final long FIRST_ENGINE = 1;
  private static final String FORMAT_VERSION = "1";
  private static final Pattern VERSION_LINE = Pattern.compile("cairn (\\S+)\n");

  /**
   * If free space is below this threshold at startup, any partly transferred snapshot is deleted.
   * The member's own log and engine have priority, and the snapshot can be sent again.
   */
  static final long FREE_BYTES_MIN = 128 << 20;

  /**
   * Thrown if {@code FORMAT} or {@code CURRENT} is missing or malformed, although the member has
   * other files.
   */
  public static final class IdentityLost extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    IdentityLost(String message) {
      super(message);
    }
  }

  private final Disk disk;
  private final EngineListing listing;
  private final String shownPath;

  /**
   * Creates an instance for the member directory on {@code disk}.
   *
   * @param shownPath the path to show in messages
   */
  public MemberDirectory(Disk disk, String shownPath) {
    this.disk = disk;
    this.listing = new EngineListing(disk);
    this.shownPath = shownPath;
  }

  /** Reads the member's identity. The result is empty if the directory has not been created yet. */
  public Optional<MemberIdentity> read() throws IOException {
    Optional<MemberIdentity> stored = readFormat();
    String exchanged =
        stored.isPresent() && listing.hasCurrent() ? listing.readCurrent().backend() : null;
    return stored.map(identity -> exchanged == null ? identity : identity.withBackend(exchanged));
  }

  /**
   * Reads the member's identity from {@code FORMAT} only. Unlike {@link #read}, this method ignores
   * {@code CURRENT}, so the backend name may be outdated.
   */
  public Optional<MemberIdentity> readFormat() throws IOException {
    if (!disk.exists(FORMAT)) {
      refuseForeignContent();
      return Optional.empty();
    }
    return Optional.of(parse(readSmall(FORMAT)));
  }

  /** Creates the directory of a new member, with boot counter 1. */
  public MemberIdentity create(String backend, long clusterId, long memberId, long incarnation)
      throws IOException {
    return boot(createUnstarted(backend, clusterId, memberId, incarnation), backend);
  }

  /**
   * Creates the directory of a new member, with boot counter 0. Nothing depends on the directory
   * until {@link #boot} has recorded the first start.
   */
  public MemberIdentity createUnstarted(
      String backend, long clusterId, long memberId, long incarnation) throws IOException {
    MemberIdentity identity = new MemberIdentity(backend, clusterId, memberId, incarnation, 0);
    disk.createDirectories(MEMBER);
    disk.syncDirectory("");
    // Write FORMAT first, so that a directory with other files but no FORMAT can be recognized as
    // damaged.
    SmallFile.replace(disk, FORMAT, text(identity));
    useFirstEngine();
    return identity;
  }

  /** Completes a restored directory. Its first engine and its log must already be durable. */
  void completeRestored(MemberIdentity identity) throws IOException {
    useFirstEngine();
    SmallFile.replace(disk, FORMAT, text(identity.withBoot(1)));
  }

  private void useFirstEngine() throws IOException {
    listing.replaceCurrent(new EngineListing.Current(FIRST_ENGINE, null));
  }

  /**
   * Records that the member is starting by incrementing its boot counter.
   *
   * @param backend the backend that the member is starting with
   * @throws IllegalStateException if another backend wrote the directory
   */
  public MemberIdentity boot(MemberIdentity identity, String backend) throws IOException {
    if (!identity.backend().equals(backend)) {
      throw otherBackend(identity, backend);
    }
    if (identity.boot() == 0 && !listing.hasCurrent()) {
      useFirstEngine(); // The creation of the directory was interrupted.
    }
    makeRoom();
    MemberIdentity next = identity.nextBoot();
    SmallFile.replace(disk, FORMAT, text(next));
    settleCurrent();
    return next;
  }

  /** Returns the refusal for a directory that {@code backend} did not write. */
  public IllegalStateException otherBackend(MemberIdentity identity, String backend) {
    return new IllegalStateException(
        "the data directory '%s' was written by backend '%s' and cannot be opened with backend '%s'; start with --backend=%s, or convert it with 'cairnutl migrate'"
            .formatted(shownPath, identity.backend(), backend, identity.backend()));
  }

  /**
   * Gives the directory other ids, and keeps its data. This is allowed only with a shared log,
   * where no other member relies on the directory.
   */
  public void reidentify(MemberIdentity identity) throws IOException {
    SmallFile.replace(disk, FORMAT, text(identity));
  }

  /**
   * Frees disk space before anything is written, so that a full disk does not keep the member from
   * starting.
   */
  private void makeRoom() throws IOException {
    if (listing.hasCurrent() && disk.freeBytes() < FREE_BYTES_MIN) {
      listing.removeUnfinished(listing.readCurrent().number());
      disk.remove(ImageLocation.TEMPORARY);
      disk.remove(ImageLocation.PATH);
    }
  }

  /**
   * Marks the member as never started. Call this method before removing parts of the member's
   * directory. Otherwise, if the removal is interrupted, the next start would report those parts as
   * lost.
   */
  public void markUnstarted(MemberIdentity identity) throws IOException {
    SmallFile.replace(disk, FORMAT, text(identity.withBoot(0)));
  }

  /**
   * Removes all files of a member whose state is no longer needed; {@link #create} may follow. The
   * identity is removed last, so that an interrupted call can be repeated.
   */
  public void forget() throws IOException {
    for (String name : disk.list(MEMBER)) {
      if (!name.equals("LOCK") && !FORMAT.equals(MEMBER + "/" + name)) {
        listing.remove(MEMBER + "/" + name);
      }
    }
    listing.sync();
    disk.remove(FORMAT);
    listing.sync();
  }

  /**
   * Moves the files of a removed member into the directory of the pending repair. {@code FORMAT} is
   * moved first. If a crash interrupts the move, the next start therefore finds files without an
   * identity, and reports {@link IdentityLost}.
   *
   * @param linkedLog a filter that recognizes log files by name. It is given only if {@link #WAL}
   *     is a link to a directory chosen by the operator. In that case the log files are moved, but
   *     the link and any other files in that directory stay in place
   */
  public void setAside(Repairs repairs, Optional<Predicate<String>> linkedLog) throws IOException {
    repairs.keepAside(FORMAT);
    for (String name : disk.list(MEMBER)) {
      String path = MEMBER + "/" + name;
      if (path.equals(WAL) && linkedLog.isPresent()) {
        for (String file : disk.list(WAL).stream().filter(linkedLog.get()).toList()) {
          repairs.keepAside(WAL + "/" + file);
        }
      } else if (!name.equals("LOCK")) {
        repairs.keepAside(path);
      }
    }
  }

  /**
   * Updates the files FORMAT and CURRENT after {@link EngineSwap} has switched engines. The backend
   * name moves from CURRENT to FORMAT.
   */
  void settleBackend() throws IOException {
    MemberIdentity identity =
        read()
            .orElseThrow(() -> new IllegalStateException("the data directory contains no member"));
    SmallFile.replace(disk, FORMAT, text(identity));
    settleCurrent();
  }

  /**
   * Removes the backend name from the file CURRENT. The file FORMAT must already contain that name.
   */
  private void settleCurrent() throws IOException {
    if (listing.hasCurrent()) {
      EngineListing.Current current = listing.readCurrent();
      if (current.backend() != null) {
        listing.replaceCurrent(new EngineListing.Current(current.number(), null));
      }
    }
  }

  private void refuseForeignContent() throws IOException {
    List<String> content = disk.list(MEMBER);
    if (content.contains("snap")) {
      throw new IllegalStateException(
          ("the data directory '%s' was written by etcd; Cairn cannot open it. Take a "
                  + "backup of it with 'etcdctl snapshot save' and restore that with 'cairnutl "
                  + "snapshot restore --bump-revision 0'")
              .formatted(shownPath));
    }
    if (content.contains(NewDirectory.RESTORING)) {
      throw new IllegalStateException(
          ("a restore into the data directory '%s' is in progress or was interrupted; "
                  + "wait for it to finish, or remove the directory and restore again")
              .formatted(shownPath));
    }
    for (String name : content) {
      if (!name.endsWith(".tmp") && !name.equals("LOCK")) {
        throw damaged(FORMAT, "it is missing, although '" + name + "' exists");
      }
    }
  }

  private String readSmall(String path) throws IOException {
    try {
      return SmallFile.read(disk, path);
    } catch (SmallFile.TooLarge e) {
      throw damaged(path, "it has " + e.bytes() + " bytes");
    }
  }

  private static String text(MemberIdentity identity) {
    String body =
        """
        cairn %s
        backend %s
        cluster %s
        member %s
        incarnation %s
        boot %d
        """
            .formatted(
                FORMAT_VERSION,
                identity.backend(),
                Long.toHexString(identity.clusterId()),
                Long.toHexString(identity.memberId()),
                Long.toHexString(identity.incarnation()),
                identity.boot());
    return body + "checksum " + checksum(body) + "\n";
  }

  private MemberIdentity parse(String text) {
    // Check the version before the checksum, because another format version may use a different
    // checksum. However, the version number itself may be corrupt. So recompute the checksum with
    // the expected version in its place. A match means that the file is damaged, rather than in
    // another format.
    Matcher version = VERSION_LINE.matcher(text);
    if (version.lookingAt()
        && !version.group(1).equals(FORMAT_VERSION)
        && !hasValidChecksum("cairn " + FORMAT_VERSION + text.substring(version.end(1)))) {
      throw new IllegalStateException(
          "the data directory '%s' has format %s; this version of Cairn reads format %s"
              .formatted(shownPath, version.group(1), FORMAT_VERSION));
    }
    if (!hasValidChecksum(text)) {
      throw damaged(FORMAT, "its checksum does not match");
    }
    Map<String, String> values = new LinkedHashMap<>();
    for (String line : text.lines().toList()) {
      int space = line.indexOf(' ');
      if (space < 0) {
        throw damaged(FORMAT, "'" + line + "' is not a name followed by a value");
      }
      values.put(line.substring(0, space), line.substring(space + 1));
    }
    try {
      return new MemberIdentity(
          value(values, "backend"),
          Long.parseUnsignedLong(value(values, "cluster"), 16),
          Long.parseUnsignedLong(value(values, "member"), 16),
          Long.parseUnsignedLong(value(values, "incarnation"), 16),
          Long.parseLong(value(values, "boot")));
    } catch (NumberFormatException e) {
      throw damaged(FORMAT, "a number is malformed: " + e.getMessage());
    }
  }

  private String value(Map<String, String> values, String name) {
    String value = values.get(name);
    if (value == null) {
      throw damaged(FORMAT, "it has no '" + name + "'");
    }
    return value;
  }

  private IllegalStateException damaged(String file, String what) {
    return new IdentityLost(
        "the file '%s' of data directory '%s' is damaged: %s. %s"
            .formatted(file, shownPath, what, REPLACE_MEMBER));
  }

  private static boolean hasValidChecksum(String text) {
    int end = text.indexOf("checksum ");
    return end >= 0
        && text.substring(end)
            .lines()
            .toList()
            .equals(List.of("checksum " + checksum(text.substring(0, end))));
  }

  private static String checksum(String text) {
    CRC32C crc = new CRC32C();
    crc.update(text.getBytes(StandardCharsets.UTF_8));
    return Long.toHexString(crc.getValue());
  }
}
