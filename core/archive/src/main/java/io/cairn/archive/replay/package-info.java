// SPDX-License-Identifier: Apache-2.0
/**
 * Reads an archive to find the restorable revisions, and to reconstruct the store at one of these
 * revisions.
 *
 * <p>No commands are executed. The records of a base (a full backup) and its later deltas form one
 * ascending sequence. Changes to leases and users are stored as row mutations. The archive is read
 * twice. The first pass verifies every object and builds the key index. The second pass uses the
 * index to leave out the records that compaction has made unreadable. So the result does not depend
 * on the base that was used, and is never larger than the original store.
 *
 * <p>This package does not depend on files or engines. Start at {@link
 * io.cairn.archive.replay.ArchiveReader}.
 */
@NullMarked
package io.cairn.archive.replay;

import org.jspecify.annotations.NullMarked;
