// SPDX-License-Identifier: Apache-2.0
/**
 * Writes and reads backups in the form of an etcd database file, so that etcd's own tools can check
 * and restore Cairn's backups, and Cairn can restore etcd's.
 *
 * <p>The file is a bbolt database: a tree of pages whose root must be known before the first leaf
 * is written. So writing takes two passes over one stable view of the engine: the first counts
 * pages, the second writes them. Reading verifies everything before use. Memory is bounded by the
 * depth of the tree and the largest record. Only {@link io.cairn.kernel.backup.DatabaseContent}
 * knows the content of the buckets. Start at {@link io.cairn.kernel.backup.DatabaseStream} and
 * {@link io.cairn.kernel.backup.DatabaseReader}; the page format is described in {@link
 * io.cairn.kernel.backup.Pages}.
 */
@NullMarked
package io.cairn.kernel.backup;

import org.jspecify.annotations.NullMarked;
