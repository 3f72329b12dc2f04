// SPDX-License-Identifier: Apache-2.0
/**
 * Power cuts for storage engines of any kind, native ones too.
 *
 * <p>A process opens an engine, commits batches and runs durability barriers while {@code strace}
 * records its system calls. From the recording, the kit builds images of what the disk may hold
 * after a power failure. Each image is opened, and must hold the content after some prefix of the
 * commits. That prefix must include every commit before the last barrier (S4).
 *
 * <p>An image may have lost:
 *
 * <ul>
 *   <li>a write that no later sync of its file has covered: it may be kept, lost, or torn at
 *       512-byte sectors, independently of other writes;
 *   <li>a change of a file's size, likewise;
 *   <li>the last changes of a directory since it was synced. Only a suffix can be lost, because
 *       journaling file systems keep directory changes in order.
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
