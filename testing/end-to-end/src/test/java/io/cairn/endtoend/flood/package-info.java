// SPDX-License-Identifier: Apache-2.0
/**
 * Clients that try to make a member hold more memory than it has. Start reading at {@link
 * io.cairn.endtoend.flood.FloodIT}.
 */
@NullMarked
package io.cairn.endtoend.flood;

import org.jspecify.annotations.NullMarked;
