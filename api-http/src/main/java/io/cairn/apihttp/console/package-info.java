// SPDX-License-Identifier: Apache-2.0
/**
 * Serves the console, whose scripts are the resources of this package. Start reading at {@code
 * ConsoleEndpoints} and {@code console.js}.
 */
@NullMarked
package io.cairn.apihttp.console;

import org.jspecify.annotations.NullMarked;
