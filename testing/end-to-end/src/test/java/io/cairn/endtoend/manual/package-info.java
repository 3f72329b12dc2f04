// SPDX-License-Identifier: Apache-2.0
/**
 * The commands and manifests of the manual, run as they are printed: against real servers, on
 * addresses and folders of a test in place of those that the manual names.
 *
 * <p>Start with {@link io.cairn.endtoend.manual.ManualPage}.
 */
@NullMarked
package io.cairn.endtoend.manual;

import org.jspecify.annotations.NullMarked;
