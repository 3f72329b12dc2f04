// SPDX-License-Identifier: Apache-2.0
/**
 * The format of an archive: the names of its objects, their envelope, and their content. The page
 * {@code docs/archive-format.md} specifies it.
 *
 * <p>This package does not know when objects are written ({@code io.cairn.kernel.archiver}) or how
 * they become a store again ({@code io.cairn.kernel.replay}). Start at {@link
 * io.cairn.kernel.archive.Segment}.
 */
@NullMarked
package io.cairn.kernel.archive;

import org.jspecify.annotations.NullMarked;
