// SPDX-License-Identifier: Apache-2.0
/**
 * Limits the rate of each client's requests. This package knows only the SPI. Start with {@code
 * RateLimiter}.
 */
@NullMarked
package io.cairn.interceptorratelimit;

import org.jspecify.annotations.NullMarked;
