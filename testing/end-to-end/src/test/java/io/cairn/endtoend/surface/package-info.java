// SPDX-License-Identifier: Apache-2.0
/** What surrounds the store: sockets, discovery, traces, the log and the port for members. */
@NullMarked
package io.cairn.endtoend.surface;

import org.jspecify.annotations.NullMarked;
