// SPDX-License-Identifier: Apache-2.0
/**
 * The commands that read a backup file: {@code snapshot} and {@code hashkv}. Other commands write
 * one with {@code ScratchEngine} and {@code NewBackup}.
 *
 * <p>This package knows nothing of archives. Start reading at {@link
 * io.cairn.cli.snapshot.SnapshotRestoreCommand}.
 */
@NullMarked
package io.cairn.cli.snapshot;

import org.jspecify.annotations.NullMarked;
