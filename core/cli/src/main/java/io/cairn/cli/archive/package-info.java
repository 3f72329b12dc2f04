// SPDX-License-Identifier: Apache-2.0
/**
 * The subcommands of {@code archive}, which read a continuous backup.
 *
 * <p>This package does not depend on any particular object store. Start reading at {@link
 * io.cairn.cli.archive.ArchiveCommands}.
 */
@NullMarked
package io.cairn.cli.archive;

import org.jspecify.annotations.NullMarked;
