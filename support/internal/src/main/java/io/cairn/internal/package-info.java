// SPDX-License-Identifier: Apache-2.0
/**
 * Helpers that Cairn's own modules share. They are not part of any contract, and may change in any
 * release.
 *
 * <p>They know only the SPI and the JDK. Drop-ins get them from the server, as they get the SPI,
 * because any of Cairn's plugins can be a drop-in.
 */
@NullMarked
package io.cairn.internal;

import org.jspecify.annotations.NullMarked;
