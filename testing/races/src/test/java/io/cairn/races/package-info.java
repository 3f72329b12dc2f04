// SPDX-License-Identifier: Apache-2.0
/**
 * Runs tests under Fray and jcstress, and checks that both find planted races. Start with {@link
 * io.cairn.races.RaceTest}.
 */
@NullMarked
package io.cairn.races;

import org.jspecify.annotations.NullMarked;
