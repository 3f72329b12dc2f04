// SPDX-License-Identifier: Apache-2.0
/**
 * The member's data directory: its identity, its engines, and the location of its parts.
 *
 * <p>It knows nothing of the content of the log's and the engine's directories. Start reading at
 * {@link io.cairn.kernel.directory.MemberDirectory}.
 */
@NullMarked
package io.cairn.kernel.directory;

import org.jspecify.annotations.NullMarked;
