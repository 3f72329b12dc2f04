// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.state;

import io.cairn.spi.auth.AccessTable;
import io.cairn.spi.storage.Table;
import io.cairn.spi.storage.Table.KeyOrder;
import io.cairn.spi.store.Bytes;
import java.util.List;

/**
 * Defines the engine's tables and the keys in the {@link #META} table. These names are part of the
 * storage format.
 */
public final class Tables {
  /** The history of keys. It maps etcd's revision keys to a checksum and the encoded key-value. */
  public static final Table REVISIONS = new Table("revisions", KeyOrder.ASCENDING);

  /** Maps each lease ID to its lease. */
  public static final Table LEASES = new Table("leases", KeyOrder.ANY);

  /** The table that stores the access control state. */
  public static final Table AUTH = AccessTable.TABLE;

  /** The member registry, including the IDs of removed members. */
  public static final Table MEMBERS = new Table("members", KeyOrder.ANY);

  /** Raised alarms. */
  public static final Table ALARMS = new Table("alarms", KeyOrder.ANY);

  /**
   * Holds store-wide numbers, such as the applied index. The keys are defined below. Each value is
   * 8 bytes, big endian.
   */
  public static final Table META = new Table("meta", KeyOrder.ANY);

  /** All tables, in the fixed order that is used to open an engine. */
  public static final List<Table> ALL = List.of(REVISIONS, LEASES, AUTH, MEMBERS, ALARMS, META);

  /** The last entry applied to the engine. */
  public static final Bytes APPLIED_INDEX = Bytes.utf8("applied-index");

  /** The term of the last applied entry. */
  public static final Bytes APPLIED_TERM = Bytes.utf8("applied-term");

  /**
   * The store's revision as of the last applied entry. It cannot be derived from the newest record,
   * because compaction may have removed that record.
   */
  public static final Bytes REVISION = Bytes.utf8("revision");

  /** The replicated compact revision as of the last applied entry. */
  public static final Bytes COMPACTION_FLOOR = Bytes.utf8("compaction-floor");

  /**
   * The compact revision up to which this member has deleted records. It differs between members,
   * so the state machine never reads it.
   */
  public static final Bytes COMPACTED = Bytes.utf8("compacted");

  /** The version of the storage format. */
  public static final Bytes FORMAT = Bytes.utf8("format");

  /**
   * The id of the cluster's timeline in an archive. The state machine must not depend on this
   * value, because the data of an earlier release may lack it.
   */
  public static final Bytes ARCHIVE_TIMELINE = Bytes.utf8("archive-timeline");

  private Tables() {}
}
