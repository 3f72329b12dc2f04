// SPDX-License-Identifier: Apache-2.0
/**
 * Simulates power cuts for any storage engine, including engines in native code.
 *
 * <p>A process opens an engine, commits batches and runs durability barriers while {@code strace}
 * records its system calls. From the recording, the kit builds images of what the disk may hold
 * after a power failure. Each image is opened, and must hold the result of the first n commits, for
 * some n. These n commits must include every commit before the last barrier (S4).
 *
 * <p>An image may have lost:
 *
 * <ul>
 *   <li>a write made since the file was last synced. The write may be kept, lost, or torn at
 *       512-byte sectors, independently of other writes;
 *   <li>a change to a file's size since the file was last synced;
 *   <li>unsynced changes to a directory. If one change is lost, all later changes are lost too,
 *       because journaling file systems keep directory changes in order.
 * </ul>
 *
 * <p>Files that are mapped for writing are treated as memory shared between processes, so images
 * omit them or fill them with garbage. This package works only on Linux. It depends neither on a
 * plugin nor on the internals of engines. Start reading at {@link
 * io.cairn.conformancetests.powercut.PowerCuts}.
 */
@NullMarked
package io.cairn.conformancetests.powercut;

import org.jspecify.annotations.NullMarked;
