// SPDX-License-Identifier: Apache-2.0
/**
 * The data directory of a stopped member: migration, defragmentation, and creation by a restore.
 *
 * <p>This package does not know where restored data comes from. Start reading at {@link
 * io.cairn.cli.member.StoppedMember}.
 */
@NullMarked
package io.cairn.cli.member;

import org.jspecify.annotations.NullMarked;
