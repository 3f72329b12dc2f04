// SPDX-License-Identifier: Apache-2.0
/**
 * Tests of the identity checks around the core. The disk is fake, and the tests control lanes and
 * time.
 */
@NullMarked
package io.cairn.consensusraft.identity;

import org.jspecify.annotations.NullMarked;
