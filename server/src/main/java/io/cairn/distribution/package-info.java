// SPDX-License-Identifier: Apache-2.0
/**
 * The server: the parts of the default distribution, and its start and stop.
 *
 * <p>This package knows every part, but none of their internals. Start reading at {@link
 * io.cairn.distribution.Main}, then {@link io.cairn.distribution.Server}; the list of modules in
 * {@link io.cairn.distribution.ServerComponent} defines the content of the binary.
 */
@NullMarked
package io.cairn.distribution;

import org.jspecify.annotations.NullMarked;
