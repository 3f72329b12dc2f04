// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.cluster;

import io.cairn.internal.InvariantViolation;
import io.cairn.kernel.state.StoredRows;
import io.cairn.kernel.state.Tables;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.storage.Cursor;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.store.Alarm;
import io.cairn.spi.store.Bytes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The registry of raised alarms. Alarms are replicated and persistent, and only a command can clear
 * them.
 *
 * <p>The apply lane owns the registry. Methods that change the registry run on that lane and add
 * their mutations to the caller's list. Any thread may read.
 *
 * <p>An alarm is stored under its kind (1 no space, 2 corrupt) and member id (8 bytes, big endian).
 */
@OnLane("apply")
public final class AlarmRegistry {
  /** The members' data differs, and no majority says which is right. No member serves keys. */
  public static final Alarm DISPUTE = new Alarm(0, Alarm.Kind.CORRUPT);

  private static final Comparator<Alarm> ORDER =
      Comparator.comparing(Alarm::kind).thenComparing(Alarm::memberId, Long::compareUnsigned);

  /**
   * An immutable list of the raised alarms. The flags are precomputed, because requests check them.
   */
  private record Raised(List<Alarm> alarms, boolean noSpace, boolean corrupt, boolean disputed) {
    static Raised of(List<Alarm> alarms) {
      return new Raised(
          alarms.stream().sorted(ORDER).toList(),
          alarms.stream().anyMatch(alarm -> alarm.kind() == Alarm.Kind.NOSPACE),
          alarms.stream().anyMatch(alarm -> alarm.kind() == Alarm.Kind.CORRUPT),
          alarms.contains(DISPUTE));
    }
  }

  // Only the apply lane writes this field. The value is immutable, so any thread may read it.
  private volatile Raised raised = Raised.of(List.of());

  /** Loads the alarms from {@code view}. */
  public void load(StorageView view) {
    raised = Raised.of(StoredRows.decode(Tables.ALARMS, () -> read(view)));
  }

  /** Replaces all alarms with those in {@code other}. */
  public void replaceWith(AlarmRegistry other) {
    raised = other.raised;
  }

  /** Reads the alarms from {@code view}, sorted by kind and then by member. */
  @OnLane("any")
  public static List<Alarm> read(StorageView view) {
    List<Alarm> alarms = new ArrayList<>();
    try (Cursor cursor = view.scan(Tables.ALARMS, Bytes.EMPTY, Bytes.EMPTY)) {
      while (cursor.next()) {
        ByteBuffer key = cursor.key().asByteBuffer();
        InvariantViolation.check(
            key.remaining() == 1 + Long.BYTES,
            "a key of the alarm table must consist of a kind and an ID");
        alarms.add(new Alarm(key.getLong(1), kind(key.get(0))));
      }
    }
    return alarms;
  }

  /** Whether any member has reached its quota. Any thread may call this method. */
  @OnLane("any")
  public boolean isNoSpace() {
    return raised.noSpace;
  }

  /**
   * Whether a corruption alarm is raised, which means that the members' data differs. Any thread
   * may call this method.
   */
  @OnLane("any")
  public boolean isCorrupt() {
    return raised.corrupt;
  }

  /** Whether {@link #DISPUTE} is raised. */
  @OnLane("any")
  public boolean isDisputed() {
    return raised.disputed;
  }

  /**
   * The alarms of {@code kind}, or all alarms for {@link Alarm.Kind#NONE}. Any thread may call this
   * method.
   */
  @OnLane("any")
  public List<Alarm> list(Alarm.Kind kind) {
    List<Alarm> all = raised.alarms;
    return kind == Alarm.Kind.NONE
        ? all
        : all.stream().filter(alarm -> alarm.kind() == kind).toList();
  }

  /**
   * Executes an alarm command.
   *
   * @return the alarms that the command listed, raised or cleared. Raising an alarm that is already
   *     active also returns that alarm
   */
  public List<Alarm> apply(Alarm.Action action, Alarm alarm, List<Mutation> batch) {
    return switch (action) {
      case GET -> list(alarm.kind());
      case ACTIVATE -> raise(alarm, batch);
      case DEACTIVATE -> end(alarm, batch);
      // This case should not occur, because an unknown action is refused before it reaches the log.
      // Actions added by a later release would require a higher feature level.
      case UNKNOWN -> List.of();
    };
  }

  private List<Alarm> raise(Alarm alarm, List<Mutation> batch) {
    if (code(alarm.kind()) == 0) {
      return List.of();
    }
    List<Alarm> now = raised.alarms;
    if (!now.contains(alarm)) {
      batch.add(new Mutation.Put(Tables.ALARMS, key(alarm), Bytes.EMPTY));
      List<Alarm> next = new ArrayList<>(now);
      next.add(alarm);
      raised = Raised.of(next);
    }
    return List.of(alarm);
  }

  private List<Alarm> end(Alarm alarm, List<Mutation> batch) {
    List<Alarm> now = raised.alarms;
    if (!now.contains(alarm)) {
      return List.of();
    }
    batch.add(new Mutation.Delete(Tables.ALARMS, key(alarm)));
    raised = Raised.of(now.stream().filter(other -> !other.equals(alarm)).toList());
    return List.of(alarm);
  }

  private static Bytes key(Alarm alarm) {
    return Bytes.of(
        ByteBuffer.allocate(1 + Long.BYTES)
            .put((byte) code(alarm.kind()))
            .putLong(alarm.memberId())
            .array());
  }

  /** etcd's number for an alarm kind; 0 for a kind that cannot be raised. */
  public static int code(Alarm.Kind kind) {
    return switch (kind) {
      case NONE, UNKNOWN -> 0;
      case NOSPACE -> 1;
      case CORRUPT -> 2;
    };
  }

  private static Alarm.Kind kind(byte code) {
    return switch (code) {
      case 1 -> Alarm.Kind.NOSPACE;
      case 2 -> Alarm.Kind.CORRUPT;
      default -> throw new InvariantViolation("the alarm table has an alarm of an unknown kind");
    };
  }
}
