// SPDX-License-Identifier: Apache-2.0
/**
 * What the server and {@code cairnutl} share: the catalogue of Cairn's plugins, a tool's view of a
 * distribution, and the options, progress and failure of an operation.
 *
 * <p>This module knows neither of its two users, and no parser of command lines.
 */
@NullMarked
package io.cairn.operations;

import org.jspecify.annotations.NullMarked;
