// SPDX-License-Identifier: Apache-2.0
/** Tests of the inbox that feeds the core. */
@NullMarked
package io.cairn.consensusraft.inbox;

import org.jspecify.annotations.NullMarked;
