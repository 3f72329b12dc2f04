// SPDX-License-Identifier: Apache-2.0
/** Tests of the handling of proposals outside the core. */
@NullMarked
package io.cairn.consensusraft.proposals;

import org.jspecify.annotations.NullMarked;
