// SPDX-License-Identifier: Apache-2.0
/**
 * Restores a backup for the members of a new cluster. This package interprets the buckets of an
 * etcd database and converts them to the rows of an engine.
 *
 * <p>A restored member resembles a member that has received a snapshot from another member. The log
 * entries that add the founding members are treated as already applied. The member's log begins
 * after those entries, so members that join later receive a snapshot. All founding members must be
 * restored from the same data. A mismatch would not show in their logs, so it is detected through
 * the cluster ID, which is derived from the data ({@link
 * io.cairn.kernel.cluster.MemberIds#ofRestoredCluster}).
 *
 * <p>This package does not deal with files, directories or logs. {@code io.cairn.kernel.backup}
 * reads the database format. Start reading at {@link io.cairn.restore.Restoration}.
 */
@NullMarked
package io.cairn.restore;

import org.jspecify.annotations.NullMarked;
