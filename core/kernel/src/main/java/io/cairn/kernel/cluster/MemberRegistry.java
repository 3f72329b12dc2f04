// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.cluster;

import io.cairn.internal.InvariantViolation;
import io.cairn.kernel.command.Command;
import io.cairn.kernel.command.FeatureLevel;
import io.cairn.kernel.state.StoredRows;
import io.cairn.kernel.state.Tables;
import io.cairn.spi.consensus.ConfigurationChange;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.storage.Cursor;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Member;
import io.cairn.spi.store.Reason;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/**
 * The replicated registry of members.
 *
 * <p>The apply lane owns the registry. Every method that changes the registry runs on that lane and
 * adds its mutations to the caller's list. The list is committed together with the applied index.
 * The registry's decisions depend only on the entry and on earlier entries. Any thread may call
 * {@link #membership}.
 *
 * <p>In the registry's table, the key of a member's row is a prefix followed by the member id (8
 * bytes, big endian). A row with prefix {@code m} describes a member. A row with prefix {@code r}
 * marks a removed member; its value is empty, or a {@link ForcedRemoval}. A row with prefix {@code
 * a} records which release the member runs: the feature level (4 bytes), then the version. The keys
 * {@code version}, {@code downgrade} and {@code level} hold the values that the cluster has agreed
 * on. The key {@code raise} exists while a {@link RevisionRaise} is due.
 */
@OnLane("apply")
public final class MemberRegistry {
  private static final byte MEMBER = 'm';
  private static final byte REMOVED = 'r';
  private static final Bytes CLUSTER_VERSION = Bytes.utf8("version");
  private static final Bytes DOWNGRADE_TARGET = Bytes.utf8("downgrade");
  private static final byte ANNOUNCED = 'a';
  private static final Bytes LEVEL = Bytes.utf8("level");
  private static final Bytes RAISE = Bytes.utf8("raise");
  private static final int ID_KEY_LENGTH = 1 + Long.BYTES;

  /** A listener for membership changes. It is called on the apply lane and must return quickly. */
  @FunctionalInterface
  public interface Listener {
    /** Called when the membership has changed from {@code before} to {@code after}. */
    void changed(Membership before, Membership after);
  }

  private final int newestLevel;
  private final List<Listener> listeners = new CopyOnWriteArrayList<>();
  // Only the apply lane writes these fields. The values are immutable, so any thread may read them.
  private volatile Membership membership = Membership.EMPTY;
  private volatile Map<Long, ForcedRemoval> forcedRemovals = Collections.emptySortedMap();
  private volatile boolean awaitsRaise;

  /** Creates an empty registry that supports all feature levels of this release. */
  public MemberRegistry() {
    this(FeatureLevel.NEWEST);
  }

  /** Creates an empty registry that supports feature levels up to {@code newestLevel}. */
  public MemberRegistry(int newestLevel) {
    this.newestLevel = newestLevel;
  }

  /** The newest feature level that this member supports. */
  @OnLane("any")
  public int newestLevel() {
    return newestLevel;
  }

  /** Adds a listener for later changes. */
  @OnLane("any")
  public void listen(Listener listener) {
    listeners.add(listener);
  }

  /** Returns the membership as of the last applied entry. Any thread may call this method. */
  @OnLane("any")
  public Membership membership() {
    return membership;
  }

  /** The members that takeovers have removed. Each is listed before the membership lists it. */
  @OnLane("any")
  Map<Long, ForcedRemoval> forcedRemovals() {
    return forcedRemovals;
  }

  /** Whether the store must not be served until its revision has been raised. */
  @OnLane("any")
  public boolean awaitsRaise() {
    return awaitsRaise;
  }

  /** Records that the history may have been replaced. */
  public void demandRaise(List<Mutation> batch) {
    batch.add(new Mutation.Put(Tables.MEMBERS, RAISE, Bytes.EMPTY));
    awaitsRaise = true;
  }

  /** Records that the revision has been raised. */
  public void raised(List<Mutation> batch) {
    batch.add(new Mutation.Delete(Tables.MEMBERS, RAISE));
    awaitsRaise = false;
  }

  /** Loads the registry from {@code view} at startup. */
  public void load(StorageView view) {
    replaceWith(StoredRows.decode(Tables.MEMBERS, () -> readRows(view)));
  }

  /**
   * Replaces this registry's content with that of {@code other}. This method is called when a
   * snapshot is installed.
   */
  public void replaceWith(MemberRegistry other) {
    requireKnown(other.membership.level());
    forcedRemovals = other.forcedRemovals;
    awaitsRaise = other.awaitsRaise;
    replaceWith(other.membership);
  }

  /** Reads the membership from {@code view}. */
  @OnLane("any")
  public static Membership read(StorageView view) {
    return readRows(view).membership;
  }

  private static MemberRegistry readRows(StorageView view) {
    MemberRegistry read = new MemberRegistry();
    Map<Long, ForcedRemoval> forced = new TreeMap<>();
    List<Member> members = new ArrayList<>();
    List<Long> removed = new ArrayList<>();
    String version = "";
    String target = "";
    int level = FeatureLevel.OLDEST;
    List<Membership.Release> releases = new ArrayList<>();
    try (Cursor cursor = view.scan(Tables.MEMBERS, Bytes.EMPTY, Bytes.EMPTY)) {
      while (cursor.next()) {
        Bytes key = cursor.key();
        if (key.equals(CLUSTER_VERSION)) {
          version = cursor.value().toUtf8();
        } else if (key.equals(DOWNGRADE_TARGET)) {
          target = cursor.value().toUtf8();
        } else if (key.equals(LEVEL)) {
          level = cursor.value().asByteBuffer().getInt();
        } else if (key.equals(RAISE)) {
          read.awaitsRaise = true;
        } else {
          InvariantViolation.check(
              key.length() == ID_KEY_LENGTH,
              "a key of the member table must consist of a kind and an ID");
          long id = key.asByteBuffer().getLong(1);
          switch (key.byteAt(0)) {
            case MEMBER -> members.add(MemberFormat.decode(id, cursor.value()));
            case REMOVED -> {
              removed.add(id);
              if (!cursor.value().isEmpty()) {
                forced.put(id, ForcedRemoval.decode(cursor.value()));
              }
            }
            case ANNOUNCED -> releases.add(release(id, cursor.value()));
            default ->
                throw new InvariantViolation("the member table has a key of an unknown kind");
          }
        }
      }
    }
    read.membership = new Membership(members, removed, version, target, releases, level);
    read.forcedRemovals = forced;
    return read;
  }

  /**
   * Applies a configuration entry.
   *
   * @return null if the change takes effect, otherwise the reason for the refusal; every member
   *     gets the same result
   */
  public @Nullable Reason apply(ConfigurationChange entry, List<Mutation> batch) {
    MemberChange change = MemberChange.decode(entry);
    Reason refusal = rejectionFor(change);
    if (refusal != null) {
      return refusal;
    }
    long id = change.member().id();
    ForcedRemoval forced = change.forced();
    if (forced != null) {
      demandRaise(batch);
      if (!membership.includesTakeover(forced.takeover())) {
        markRemoved(forced.takeover(), forced, batch);
      }
    }
    switch (change.kind()) {
      case ADD_VOTER, ADD_LEARNER -> store(change.member(), batch);
      case PROMOTE -> store(withVote(require(id)), batch);
      case UPDATE -> store(withPeerUrls(require(id), change.member().peerUrls()), batch);
      case REMOVE -> {
        batch.add(new Mutation.Delete(Tables.MEMBERS, key(MEMBER, id)));
        batch.add(new Mutation.Delete(Tables.MEMBERS, key(ANNOUNCED, id)));
        markRemoved(id, forced, batch);
      }
    }
    return null;
  }

  private void markRemoved(long id, @Nullable ForcedRemoval forced, List<Mutation> batch) {
    Bytes record = forced == null ? Bytes.EMPTY : forced.encode();
    batch.add(new Mutation.Put(Tables.MEMBERS, key(REMOVED, id), record));
    if (forced != null) {
      Map<Long, ForcedRemoval> next = new TreeMap<>(forcedRemovals);
      next.put(id, forced);
      forcedRemovals = next;
    }
    replaceWith(membership.withRemoved(id));
  }

  /**
   * The reason why the registry would refuse {@code change} now, or null. Any thread may call this
   * method.
   */
  @OnLane("any")
  @Nullable Reason rejectionFor(MemberChange change) {
    Membership now = membership;
    long id = change.member().id();
    if (now.isRemoved(id)) {
      return new Reason.MemberNotFound();
    }
    Member present = now.findMember(id).orElse(null);
    return switch (change.kind()) {
      case ADD_VOTER, ADD_LEARNER -> rejectionToAdd(now, change, present != null);
      case PROMOTE ->
          present == null
              ? new Reason.MemberNotFound()
              : present.learner() ? null : new Reason.MemberNotLearner();
      case UPDATE ->
          present == null
              ? new Reason.MemberNotFound()
              : now.isTaken(change.member().peerUrls(), id) ? new Reason.PeerUrlExists() : null;
      case REMOVE -> {
        if (present == null) {
          yield new Reason.MemberNotFound();
        }
        // A cluster without voters could not commit anything.
        boolean lastVoter = !present.learner() && now.voters().size() == 1;
        yield lastVoter ? new Reason.NotEnoughStarted() : null;
      }
    };
  }

  private static @Nullable Reason rejectionToAdd(
      Membership now, MemberChange change, boolean present) {
    if (present) {
      return new Reason.MemberExists();
    }
    if (now.isTaken(change.member().peerUrls(), change.member().id())) {
      return new Reason.PeerUrlExists();
    }
    if (change.member().learner() && now.learners().size() >= change.learnersMax()) {
      return new Reason.TooManyLearners();
    }
    return null;
  }

  /**
   * Records the attributes that a member publishes after its start.
   *
   * @return false if there is no such member; nothing changes then
   */
  public boolean publish(Command.MemberAttributes attributes, List<Mutation> batch) {
    long id = attributes.memberId();
    Member present = membership.findMember(id).orElse(null);
    if (present == null) {
      return false;
    }
    Membership.Release release =
        new Membership.Release(id, attributes.version(), attributes.featureLevel());
    batch.add(new Mutation.Put(Tables.MEMBERS, key(ANNOUNCED, id), encode(release)));
    replaceWith(membership.with(release));
    store(
        new Member(
            id, attributes.name(), present.peerUrls(), attributes.clientUrls(), present.learner()),
        batch);
    return true;
  }

  /**
   * Raises the feature level of the cluster; a lower level is ignored.
   *
   * @throws IllegalStateException if this release does not know the level
   */
  public void raiseLevel(int level, List<Mutation> batch) {
    requireKnown(level);
    if (level > membership.level()) {
      batch.add(
          new Mutation.Put(
              Tables.MEMBERS,
              LEVEL,
              Bytes.of(ByteBuffer.allocate(Integer.BYTES).putInt(level).array())));
      replaceWith(membership.withLevel(level));
    }
  }

  private void requireKnown(int level) {
    if (level > newestLevel) {
      throw new IllegalStateException(
          ("the cluster uses feature level %d; this server supports levels up to %d. "
                  + "Start a newer release%s")
              .formatted(
                  level,
                  newestLevel,
                  newestLevel < FeatureLevel.ACCESS_CONTROL
                      ? ", or a distribution with access control"
                      : ""));
    }
  }

  private static Bytes encode(Membership.Release release) {
    Bytes version = Bytes.utf8(release.version());
    ByteBuffer out = ByteBuffer.allocate(Integer.BYTES + version.length());
    out.putInt(release.level()).put(version.asByteBuffer());
    return Bytes.of(out.array());
  }

  private static Membership.Release release(long id, Bytes stored) {
    return new Membership.Release(
        id, stored.slice(Integer.BYTES, stored.length()).toUtf8(), stored.asByteBuffer().getInt());
  }

  /** Records the version that the members have agreed on. */
  public void agreeOnVersion(String version, List<Mutation> batch) {
    batch.add(new Mutation.Put(Tables.MEMBERS, CLUSTER_VERSION, Bytes.utf8(version)));
    replaceWith(membership.withClusterVersion(version));
  }

  /** Records a downgrade to {@code target}. An empty target cancels the downgrade. */
  public void prepareDowngrade(String target, List<Mutation> batch) {
    batch.add(
        target.isEmpty()
            ? new Mutation.Delete(Tables.MEMBERS, DOWNGRADE_TARGET)
            : new Mutation.Put(Tables.MEMBERS, DOWNGRADE_TARGET, Bytes.utf8(target)));
    replaceWith(membership.withDowngradeTarget(target));
  }

  private Member require(long id) {
    return membership
        .findMember(id)
        .orElseThrow(() ->
            new InvariantViolation("an accepted configuration change names an unknown member"));
  }

  private void store(Member member, List<Mutation> batch) {
    batch.add(
        new Mutation.Put(Tables.MEMBERS, key(MEMBER, member.id()), MemberFormat.encode(member)));
    replaceWith(membership.with(member));
  }

  private void replaceWith(Membership next) {
    Membership before = membership;
    membership = next;
    for (Listener listener : listeners) {
      listener.changed(before, next);
    }
  }

  private static Member withVote(Member member) {
    return new Member(member.id(), member.name(), member.peerUrls(), member.clientUrls(), false);
  }

  private static Member withPeerUrls(Member member, List<String> peerUrls) {
    return new Member(member.id(), member.name(), peerUrls, member.clientUrls(), member.learner());
  }

  private static Bytes key(byte kind, long id) {
    return Bytes.of(ByteBuffer.allocate(ID_KEY_LENGTH).put(kind).putLong(id).array());
  }
}
