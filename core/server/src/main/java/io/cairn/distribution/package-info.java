// SPDX-License-Identifier: Apache-2.0
/**
 * Starts, stops and embeds one member.
 *
 * <p>This package must not refer to any specific plugin. Start reading at {@link
 * io.cairn.distribution.Main}, then {@link io.cairn.distribution.Server}. A {@link
 * io.cairn.distribution.Distribution} lists the plugins.
 */
@NullMarked
package io.cairn.distribution;

import org.jspecify.annotations.NullMarked;
