// SPDX-License-Identifier: Apache-2.0
/**
 * The contract of a storage backend: a few tables of ordered byte keys that survive a crash.
 *
 * <p>A {@link io.cairn.spi.storage.StorageBackend} opens a {@link
 * io.cairn.spi.storage.StorageEngine} in a dedicated directory. The kernel alone defines the
 * content of the tables; an engine never looks inside keys or values, so all engines hold identical
 * content. The consensus log, not the engine, is what makes a write durable: an engine may lose its
 * newest commits in a crash, as long as what remains is a prefix of them.
 *
 * <h2>Rules</h2>
 *
 * <ul>
 *   <li>S1 A table is an ordered map from keys (1 to 255 bytes) to values (0 bytes to {@link
 *       io.cairn.spi.storage.StorageOptions#VALUE_BYTES_MAX}); keys are ordered as unsigned bytes,
 *       and a prefix sorts before longer keys.
 *   <li>S2 A view shows the state after every commit that returned before the view was taken, and
 *       no later change, until it is closed.
 *   <li>S3 A commit applies its mutations in order, all or none: no view, before or after a crash,
 *       shows a part of it.
 *   <li>S4 After a crash the engine opens at the state after some prefix of the commits, and that
 *       prefix contains every commit that returned before the last barrier that returned.
 *   <li>S5 A cursor visits the keys of its range that its view holds, each once, in order (or in
 *       reverse).
 *   <li>S6 A read returns exactly what was written, or throws. With the capability {@link
 *       io.cairn.spi.storage.StorageBackend#CHECKSUMS}, this holds even if a stored entry or the
 *       engine's metadata is damaged, also while the engine is open.
 *   <li>S7 After a failed commit or barrier the engine refuses all further work with {@link
 *       io.cairn.spi.storage.StorageException.Refused}; views taken before may remain usable.
 *   <li>S8 An engine that lacks space throws {@link io.cairn.spi.storage.StorageException.Full};
 *       one that finds damage throws {@link io.cairn.spi.storage.StorageException.Damaged}; each
 *       names the file or table. An engine that has lost a file, such as its lock file, never
 *       discards the others. It should report the damage if data is missing.
 *   <li>S9 A directory is open in one engine at a time, whichever path leads to it; a second open
 *       throws {@link io.cairn.spi.storage.StorageException.InUse}.
 *   <li>S10 Space freed by deletions is reused without blocking reads or commits; {@link
 *       io.cairn.spi.storage.StorageEngine#reclaim} may return it to the file system while the
 *       engine serves. The engine frees that space by itself, because only an operator causes a
 *       reclaim. It may take time, and keep a bounded amount of garbage. Deleted entries must stop
 *       counting in {@link io.cairn.spi.storage.StorageSize#inUseBytes} even if no commit follows.
 *       A reclaim should not fill the disk. It may stop with {@link
 *       io.cairn.spi.storage.StorageException.Full} if the disk is short, or if an open view would
 *       make the files grow; the engine then stays usable.
 *   <li>S11 Close waits for a running commit or barrier; all later calls are refused. The engine
 *       may also refuse to complete a running {@link io.cairn.spi.storage.StorageEngine#reclaim}.
 *       Callers close their views and cursors first. Closing twice is harmless. Closing without a
 *       barrier may lose the commits that S4 allows a crash to lose.
 *   <li>S12 A table that is new to the engine opens empty; a stored table that is missing in the
 *       options is an error ({@link io.cairn.spi.storage.StorageException.Damaged}).
 *   <li>S13 An engine without the capability {@link io.cairn.spi.storage.StorageBackend#DURABLE}
 *       has no files, so S9 does not apply to it: every open gives a separate engine that starts
 *       empty. Data that a barrier has covered is kept only until the engine is closed.
 *   <li>S14 An engine opens the files that any earlier release of its backend has left, after a
 *       close or a crash, with their whole content.
 * </ul>
 *
 * <p>The suite {@code StorageConformance} of {@code cairn-conformance-tests} has a test per rule.
 * Backends with files can use {@code io.cairn.spi.storage.files} for S9; backends with native
 * objects can use {@link io.cairn.spi.storage.EngineLifecycle} and {@link
 * io.cairn.spi.storage.ViewLifecycle} for S7 and S11.
 */
@NullMarked
package io.cairn.spi.storage;

import org.jspecify.annotations.NullMarked;
