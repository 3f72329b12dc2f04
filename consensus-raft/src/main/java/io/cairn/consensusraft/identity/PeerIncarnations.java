// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.identity;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.consensusraft.core.Configuration;
import io.cairn.consensusraft.core.CoreObserver;
import io.cairn.consensusraft.core.Entry;
import io.cairn.consensusraft.core.TermHistory;
import io.cairn.consensusraft.wal.RecoveredLog;
import io.cairn.consensusraft.wire.Binding;
import io.cairn.consensusraft.wire.FrameCodec.Sender;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.network.PeerNetwork;
import io.cairn.spi.store.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the data directories and restart counts of other members. This member uses the records to
 * decide whether to accept a peer's messages.
 *
 * <p>If a member's data directory was emptied, its incarnation (directory ID) differs from the
 * incarnation that the cluster has recorded. If the directory was replaced by an older copy, the
 * member reports a lower restart count than before, a different run number for a known restart, or
 * a log that ends before an acknowledged entry. In both cases the member may have lost votes and
 * entries on which the cluster relies, so its messages are ignored.
 */
@ThreadSafe
public final class PeerIncarnations implements PeerNetwork.Gate {
  /**
   * The last known state of a member.
   *
   * @param incarnation the ID of its data directory
   * @param boot its latest restart count
   * @param run the random number that identifies its latest process; 0 if the member sent none
   * @param acknowledged the last committed index that the member had stored durably
   * @param acknowledgedBoot the member's restart count at the time when it reported that index
   */
  record Seen(long incarnation, long boot, long run, long acknowledged, long acknowledgedBoot) {
    Seen withRun(long known) {
      return new Seen(incarnation, boot, known, acknowledged, acknowledgedBoot);
    }

    private Seen startedAgain(long newBoot, long newRun) {
      return new Seen(incarnation, newBoot, newRun, acknowledged, acknowledgedBoot);
    }
  }

  /**
   * One run of this member's process, from start to exit.
   *
   * @param boot the restart count
   * @param number a random number that distinguishes this run from all others
   */
  public record Run(long boot, long number) {}

  /** The maximum number of records kept for members outside the configuration. */
  static final int UNKNOWN_MEMBERS_MAX = 64;

  /** A restart count that is higher than any real count. It marks a directory as refused. */
  private static final long DISOWNED = Long.MAX_VALUE;

  /** Part of the protocol: the refused member recognizes this reason by its words. */
  private static final String OTHER_DIRECTORY =
      "differs from the one that the cluster has recorded";

  private final PeerIncarnationsFile file;
  private final EventLog events;
  private final @Nullable CoreObserver observer;

  // Written by the raft lane, read by any thread.
  private volatile Configuration members = Configuration.EMPTY;

  // Written once at the start, read by any thread.
  private volatile Configuration logged = Configuration.EMPTY;

  // Maps each member ID to that member's last known state. The number of unknown members in the map
  // is limited, because any process can claim to be a member. This object's lock guards this field
  // and all fields below.
  private final TreeMap<Long, Seen> seen;

  /**
   * The last {@code RUNS_MAX} runs of this member's process. The map goes from the restart count to
   * the random number that identifies the run.
   */
  private final TreeMap<Long, Long> runs;

  /**
   * The peer processes that were found to have lost data, keyed by member ID. Only members in
   * {@link #seen} are included.
   */
  private final TreeMap<Long, Sender> runsWithLoss = new TreeMap<>();

  /** For each member, the restart count in its last accepted message. */
  private final TreeMap<Long, Long> heard = new TreeMap<>();

  /** The commit index of this member's own log. */
  private long committed;

  /** The terms of this member's own log. They outlast the entries. */
  private TermHistory terms;

  /** The peers in this member's {@link Abstention}. */
  private List<Long> refusers;

  private boolean changed;

  /** Whether an acknowledged index has risen since the last write. */
  private boolean advanced;

  // The lock that is held while the file is written. It must be acquired before this object's lock.
  private final Object writing = new Object();

  /** Whether the last write failed. The failure has been logged. Guarded by {@link #writing}. */
  private boolean isWriteFailing;

  private PeerIncarnations(
      PeerIncarnationsFile file,
      PeerIncarnationsFile.Content content,
      EventLog events,
      @Nullable CoreObserver observer) {
    this.file = file;
    this.seen = new TreeMap<>(content.seen());
    this.runs = new TreeMap<>(content.runs());
    this.committed = content.committed();
    this.terms = content.terms();
    this.refusers = content.refusers();
    this.events = events;
    this.observer = observer;
  }

  /** Reads the records that this member wrote before it restarted. */
  public static PeerIncarnations open(
      PeerIncarnationsFile file, EventLog events, @Nullable CoreObserver observer)
      throws IOException {
    return new PeerIncarnations(file, file.read(), events, observer);
  }

  /**
   * Durably records that this member's process has started again.
   *
   * <p>A start can fail after raising the restart count but before recording its run number here.
   * If start 5 failed in this way, start 6 records its own run number for both 5 and 6. This is
   * safe, because start 5 never contacted a peer. If a peer knows a different run number for start
   * 5, that number must have come from another copy of the directory.
   *
   * @param lastIndex the last index of this member's log
   * @param commitIndex the highest known commit index
   * @return the directory's history, to be sent to peers
   * @throws IOException if the record may not be durable; the member must then not contact its
   *     peers
   */
  public DirectoryEvidence begin(Run run, long lastIndex, long commitIndex) throws IOException {
    long boot = run.boot();
    List<Long> latest = new ArrayList<>();
    synchronized (this) {
      Long recorded = runs.lowerKey(boot);
      long first =
          recorded == null ? boot : Math.max(recorded, boot - DirectoryEvidence.RUNS_MAX) + 1;
      for (long start = first; start <= boot; start++) {
        runs.put(start, run.number());
      }
      committed = Math.max(committed, commitIndex);
      runs.headMap(boot - DirectoryEvidence.RUNS_MAX, true).clear();
      for (int ago = 0; ago < DirectoryEvidence.RUNS_MAX && ago < boot; ago++) {
        latest.add(runs.getOrDefault(boot - ago, 0L));
      }
      changed = true;
    }
    synchronized (writing) {
      writeChanges();
    }
    return new DirectoryEvidence(lastIndex, List.copyOf(latest));
  }

  /** A lower bound on the commit index that this member had at its last start. */
  public synchronized long committed() {
    return committed;
  }

  public synchronized TermHistory terms() {
    return terms;
  }

  public synchronized void terms(TermHistory next) {
    terms = next;
    changed = true;
  }

  public synchronized List<Long> refusers() {
    return refusers;
  }

  synchronized void refusers(List<Long> next) {
    refusers = next;
    changed = true;
  }

  /** The data directory of a member, or 0 if it is unknown. */
  public long incarnationOf(long member) {
    long bound = boundTo(member);
    return bound != 0 ? bound : find(member).map(Seen::incarnation).orElse(0L);
  }

  /**
   * Sets the applied configuration, which lists the members and binds each member to an
   * incarnation.
   */
  public void know(Configuration configuration) {
    members = configuration;
  }

  /**
   * Takes the committed bindings from the log. After a crash they are ahead of the applied
   * configuration until the log has been replayed, and peers connect earlier than that.
   */
  public void knowBindings(RecoveredLog log) {
    Configuration known = Objects.requireNonNullElse(log.configuration(), Configuration.EMPTY);
    for (Entry entry : log.bindings()) {
      Binding binding = Binding.decode(entry.payload());
      if (entry.index() <= log.hardState().commit() && boundIn(known, binding.member()) == 0) {
        known =
            known.with(new Configuration.Member(binding.member(), false, binding.incarnation()));
      }
    }
    logged = known;
  }

  /**
   * Whether a peer's reason for refusing this member shows that the peer has the log of another
   * cluster. A cluster binds each member once. So if this member's cluster has bound it to its
   * present directory, no member of that cluster can have recorded a different directory.
   */
  public boolean provesOtherCluster(String reason, long self, long incarnation) {
    return reason.contains(OTHER_DIRECTORY) && boundTo(self) == incarnation;
  }

  /** Checks a process by its incarnation and restart count alone. */
  public @Nullable String refuses(long member, long incarnation, long boot) {
    return refusalOf(member, incarnation, boot, DirectoryEvidence.NONE);
  }

  /**
   * Checks the history of a peer's data directory, which the peer sends in its handshake. If the
   * check passes, this method records the peer's run number, a random number that identifies the
   * peer's process.
   */
  @Override
  public @Nullable String refuses(long member, long incarnation, long boot, Bytes evidence) {
    DirectoryEvidence presented = DirectoryEvidence.decode(evidence);
    String refusal = refusalOf(member, incarnation, boot, presented);
    if (refusal == null) {
      met(member, incarnation, boot, presented.run());
    }
    return refusal;
  }

  private @Nullable String refusalOf(
      long member, long incarnation, long boot, DirectoryEvidence evidence) {
    long bound = boundTo(member);
    String found = null;
    if (bound != 0 && bound != incarnation) {
      found = OTHER_DIRECTORY;
    } else {
      synchronized (this) {
        Seen known = seen.get(member);
        if (known != null && known.incarnation == incarnation) {
          found = describeLoss(known, boot, evidence);
        }
      }
    }
    return found == null
        ? null
        : "the data directory of member %x %s; remove the member, then add it again"
            .formatted(member, found);
  }

  /**
   * Checks for evidence that the peer's data directory is an older copy. Returns a description of
   * the evidence, or null if there is none.
   */
  private static @Nullable String describeLoss(Seen known, long boot, DirectoryEvidence evidence) {
    if (known.boot == DISOWNED) {
      return "is an older copy, and has been refused before";
    }
    if (boot < known.boot) {
      return "is an older copy: its start count is %d, but the member has already reported %d"
          .formatted(boot, known.boot);
    }
    long sameStart = evidence.run(boot - known.boot);
    if (known.run != 0 && sameStart != 0 && sameStart != known.run) {
      return "is an older copy: another process has already reported start count %d"
          .formatted(known.boot);
    }
    if (known.acknowledgedBoot < boot
        && evidence.lastIndex() >= 0
        && evidence.lastIndex() < known.acknowledged) {
      return "is an older copy: its log ends at entry %d, but it had acknowledged entry %d"
          .formatted(evidence.lastIndex(), known.acknowledged);
    }
    return null;
  }

  /**
   * Called when a connection to a member has been established. The incarnation and the restart
   * count identify the member's process.
   */
  public void met(long member, long incarnation, long boot) {
    met(member, incarnation, boot, 0);
  }

  private synchronized void met(long member, long incarnation, long boot, long run) {
    Seen known = seen.get(member);
    if (known == null || known.incarnation != incarnation) {
      seen.put(member, new Seen(incarnation, boot, run, 0, 0));
      removeUnknownMembersExcept(member);
      changed = true;
    } else if (known.boot < boot || (known.boot == boot && known.run == 0 && run != 0)) {
      seen.put(member, known.startedAgain(boot, run));
      changed = true;
    }
  }

  /**
   * Marks this member's directory as permanently outdated. Called when a peer has seen a later
   * state of the directory. The directory is marked by recording an impossibly high restart count.
   * Without the mark, a later start could miss the problem: the peer might be down, or repeated
   * restarts might have raised the count until the directory looks current.
   */
  public void disown(long self, long incarnation) {
    met(self, incarnation, DISOWNED);
    save();
  }

  /**
   * Removes records of unknown members if there are too many such records. The record of {@code
   * newest} is always kept.
   */
  private void removeUnknownMembersExcept(long newest) {
    Configuration present = members;
    List<Long> unknownMembers =
        seen.entrySet().stream()
            .filter(entry -> present.find(entry.getKey()) == null)
            .filter(entry -> entry.getValue().boot != DISOWNED)
            .map(Map.Entry::getKey)
            .toList();
    if (unknownMembers.size() > UNKNOWN_MEMBERS_MAX) {
      long first = unknownMembers.getFirst();
      long forgotten = first == newest ? unknownMembers.getLast() : first;
      seen.remove(forgotten);
      runsWithLoss.remove(forgotten);
      heard.remove(forgotten);
    }
  }

  /**
   * Undoes {@link #disown}, so that this member's directory is no longer marked as outdated. Called
   * when the member is forced to start a new cluster.
   */
  public synchronized void own(long self) {
    changed |= seen.remove(self) != null;
  }

  /** Whether this member accepts messages from the peer process {@code sender}. */
  public boolean admits(Sender sender) {
    if (refuses(sender.id(), sender.incarnation(), sender.boot()) != null) {
      return false;
    }
    met(sender.id(), sender.incarnation(), sender.boot());
    synchronized (this) {
      Seen known = seen.get(sender.id());
      if (known != null
          && known.acknowledgedBoot < sender.boot()
          && sender.recoveredIndex() < known.acknowledged) {
        reportLoss(sender, known);
        return false;
      }
      if (known != null) {
        heard.put(sender.id(), sender.boot());
      }
      return true;
    }
  }

  /** Returns the last known state of a member, if any. */
  public synchronized Optional<Seen> find(long member) {
    return Optional.ofNullable(seen.get(member));
  }

  /**
   * Called on the leader when a member reports that it holds the committed entries up to {@code
   * index}.
   */
  public synchronized void acknowledged(long member, long index) {
    Seen known = seen.get(member);
    Long boot = heard.get(member);
    if (known != null && boot != null && known.acknowledged < index) {
      seen.put(member, new Seen(known.incarnation, known.boot, known.run, index, boot));
      advanced = true;
    }
  }

  /** Whether there is anything to {@link #save}. Acknowledgements count only if asked for. */
  synchronized boolean hasChanged(boolean withAcknowledgements) {
    return changed || (withAcknowledgements && advanced);
  }

  /** Writes the changes made since the last call. Call this method on a lane that may block. */
  public void save() {
    synchronized (writing) {
      try {
        writeChanges();
        isWriteFailing = false;
      } catch (IOException e) {
        // The member can continue without this write. At worst, after a restart it fails to notice
        // that a peer is running on an outdated copy of a data directory. The write is retried
        // after a tick. Log only the first failure, because on a full disk every attempt fails for
        // the same reason.
        if (!isWriteFailing) {
          events.warn(
              "cannot write the file that tracks the data directories of other members",
              field("error", e.toString()));
        }
        isWriteFailing = true;
        synchronized (this) {
          changed = true;
        }
      }
    }
  }

  private void writeChanges() throws IOException {
    PeerIncarnationsFile.Content content;
    synchronized (this) {
      if (!hasChanged(true)) {
        return;
      }
      changed = false;
      advanced = false;
      content =
          new PeerIncarnationsFile.Content(
              new TreeMap<>(seen), new TreeMap<>(runs), committed, terms, refusers);
    }
    file.write(content);
    CoreObserver looksOn = observer;
    if (looksOn != null) {
      content.seen().forEach((member, known) -> looksOn.remembers(member, known.boot));
    }
  }

  private long boundTo(long member) {
    long applied = boundIn(members, member);
    return applied != 0 ? applied : boundIn(logged, member);
  }

  private static long boundIn(Configuration configuration, long member) {
    Configuration.Member known = configuration.find(member);
    return known == null ? 0 : known.incarnation();
  }

  private void reportLoss(Sender sender, Seen known) {
    if (!sender.equals(runsWithLoss.put(sender.id(), sender))) {
      events.error(
          "ignoring a member that has lost acknowledged entries; remove the member, then add it"
              + " again",
          field("remote-peer-id", Long.toHexString(sender.id())),
          field("last-index", sender.recoveredIndex()),
          field("acknowledged-index", known.acknowledged));
    }
  }
}
