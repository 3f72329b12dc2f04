// SPDX-License-Identifier: Apache-2.0
/** Tests of the log on disks that lose, tear and corrupt writes. */
@NullMarked
package io.cairn.consensusraft.wal;

import org.jspecify.annotations.NullMarked;
