// SPDX-License-Identifier: Apache-2.0
/**
 * Deliberately faulty servers, and tests that the protocol kit detects each of them.
 *
 * <p>A faulty server is a correct server behind a {@link io.cairn.endtoend.wrong.FaultyProxy} with
 * one {@link io.cairn.endtoend.wrong.Fault}. Start reading at {@link
 * io.cairn.endtoend.wrong.WrongServers}, the list of all faults.
 */
@NullMarked
package io.cairn.endtoend.wrong;

import org.jspecify.annotations.NullMarked;
