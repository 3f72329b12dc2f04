// SPDX-License-Identifier: Apache-2.0
/**
 * The command {@code cairnutl snapshot from-kine} copies the current keys of kine into a backup
 * file. kine cannot be followed, because its revisions have gaps, and it has no backups, hashes or
 * alarms.
 *
 * <p>This package knows only kine's API, not its database. Start reading at {@link
 * io.cairn.cli.kine.FromKineCommand}.
 */
@NullMarked
package io.cairn.cli.kine;

import org.jspecify.annotations.NullMarked;
