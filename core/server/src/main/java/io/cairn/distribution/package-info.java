// SPDX-License-Identifier: Apache-2.0
/**
 * What a program needs to run or embed a server. A {@link io.cairn.distribution.Distribution} lists
 * the plugins. {@link io.cairn.distribution.Main} runs them as a process, and {@link
 * io.cairn.distribution.EmbeddedServer} within the caller's JVM.
 */
@NullMarked
package io.cairn.distribution;

import org.jspecify.annotations.NullMarked;
