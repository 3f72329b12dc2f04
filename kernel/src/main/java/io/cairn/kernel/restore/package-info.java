// SPDX-License-Identifier: Apache-2.0
/**
 * Restores a backup for the members of a new cluster. This package interprets the buckets of an
 * etcd database and converts them to the rows of an engine.
 *
 * <p>A restored member resembles a member that has received a snapshot from another member. The
 * entries that add the founders count as applied. The member's log begins after those entries, so
 * members that join later receive a snapshot. All founders must have the same content, but their
 * logs cannot show whether they do. So the cluster's id is derived from the content ({@link
 * io.cairn.kernel.cluster.MemberIds#ofRestoredCluster}).
 *
 * <p>This package does not deal with files, directories or logs. {@code io.cairn.kernel.backup}
 * reads the database format. Start reading at {@link io.cairn.kernel.restore.Restoration}.
 */
@NullMarked
package io.cairn.kernel.restore;

import org.jspecify.annotations.NullMarked;
