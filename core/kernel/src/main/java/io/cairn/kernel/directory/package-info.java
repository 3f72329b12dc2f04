// SPDX-License-Identifier: Apache-2.0
/**
 * The member's data directory: its identity, its engines, and the location of its parts.
 *
 * <p>This package does not know what the log and the engine store in their directories. Start
 * reading at {@link io.cairn.kernel.directory.MemberDirectory}.
 */
@NullMarked
package io.cairn.kernel.directory;

import org.jspecify.annotations.NullMarked;
