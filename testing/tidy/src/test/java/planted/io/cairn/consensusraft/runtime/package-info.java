// SPDX-License-Identifier: Apache-2.0
/** A Raft runtime that depends on a specific transport. */
@NullMarked
package planted.io.cairn.consensusraft.runtime;

import org.jspecify.annotations.NullMarked;
