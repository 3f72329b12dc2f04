// SPDX-License-Identifier: Apache-2.0
/** A Raft core that is not a pure function of its inputs. */
@NullMarked
package planted.io.cairn.consensusraft.core;

import org.jspecify.annotations.NullMarked;
