// SPDX-License-Identifier: Apache-2.0
/**
 * Tests of the features around the store: sockets, discovery, tracing, logging and the peer port.
 */
@NullMarked
package io.cairn.endtoend.surface;

import org.jspecify.annotations.NullMarked;
