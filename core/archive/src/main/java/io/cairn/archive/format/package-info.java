// SPDX-License-Identifier: Apache-2.0
/**
 * The format of an archive: the names of its objects, their envelope, and their content. The format
 * is specified in {@code docs/internals/archive-format.md}.
 *
 * <p>This package does not know when objects are written ({@code io.cairn.archive.archiver}) or how
 * a store is restored from them ({@code io.cairn.archive.replay}). Start at {@link
 * io.cairn.archive.format.Segment}.
 */
@NullMarked
package io.cairn.archive.format;

import org.jspecify.annotations.NullMarked;
