// SPDX-License-Identifier: Apache-2.0
/**
 * Helpers that Cairn's own modules share. They are not part of any contract, and may change in any
 * release.
 */
@NullMarked
package io.cairn.spi.internal;

import org.jspecify.annotations.NullMarked;
