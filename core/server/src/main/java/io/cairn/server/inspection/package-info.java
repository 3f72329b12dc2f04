// SPDX-License-Identifier: Apache-2.0
/**
 * Counts the requests of clients, logs the slow ones, and responds to {@code cairnutl top}, {@code
 * du} and {@code undo}.
 *
 * <p>It also runs the console's undos; nothing else here keeps a value. Start at {@link
 * io.cairn.server.inspection.InspectedStore}.
 */
@NullMarked
package io.cairn.server.inspection;

import org.jspecify.annotations.NullMarked;
