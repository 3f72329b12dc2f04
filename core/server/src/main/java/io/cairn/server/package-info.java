// SPDX-License-Identifier: Apache-2.0
/**
 * Starts and stops one member in a process.
 *
 * <p>This package must not refer to any specific plugin. Start reading at {@link
 * io.cairn.server.ServerCommand}, then {@link io.cairn.server.Server}.
 */
@NullMarked
package io.cairn.server;

import org.jspecify.annotations.NullMarked;
