// SPDX-License-Identifier: Apache-2.0
/**
 * Creates a member's data directory from a backup file or an archive, for {@code cairnutl} and for
 * a server's first start.
 *
 * <p>{@code io.cairn.restore} converts the data; this package deals with files and options. Start
 * reading at {@link io.cairn.operations.restore.RestoredMember}.
 */
@NullMarked
package io.cairn.operations.restore;

import org.jspecify.annotations.NullMarked;
