// SPDX-License-Identifier: Apache-2.0
/**
 * Simulates power cuts and disk errors for any code in this process, including native code.
 *
 * <p>A {@link io.cairn.conformancetests.disk.Trace} attaches {@code strace} to the JVM, which
 * records the system calls on one directory and can make one of them fail. The {@link
 * io.cairn.conformancetests.disk.Recording} yields images of what the disk may hold after a power
 * cut. An image may have lost:
 *
 * <ul>
 *   <li>a write made since the file was last synced. The write may be kept, lost, or torn at
 *       512-byte sectors, independently of other writes;
 *   <li>a write whose sync failed, even if a later sync succeeded, because Linux marks the pages as
 *       clean when it reports the error;
 *   <li>a change to a file's size since the file was last synced;
 *   <li>unsynced changes to a directory. If one change is lost, all its later changes are lost too,
 *       because journaling file systems keep directory changes in order.
 * </ul>
 *
 * <p>Writes through a memory map make no system call. A thread that syncs a mapped file is
 * therefore held while the file is read, and the differences count as written just before that
 * sync.
 *
 * <p>This package works only on Linux. It knows no contract and no plugin.
 */
@NullMarked
package io.cairn.conformancetests.disk;

import org.jspecify.annotations.NullMarked;
