// SPDX-License-Identifier: Apache-2.0
/**
 * Runs the manual's commands and manifests against real servers. Only the addresses and directories
 * are replaced.
 *
 * <p>Start with {@link io.cairn.endtoend.manual.ManualPage}.
 */
@NullMarked
package io.cairn.endtoend.manual;

import org.jspecify.annotations.NullMarked;
