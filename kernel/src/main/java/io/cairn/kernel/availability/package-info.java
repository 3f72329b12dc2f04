// SPDX-License-Identifier: Apache-2.0
/**
 * Finds out whether this member can serve, so that its clients can move to members that can.
 *
 * <p>The package knows neither the consensus engine nor the clients, and nothing that it decides
 * affects the content of a response. Start at {@link io.cairn.kernel.availability.Symptoms}.
 */
@NullMarked
package io.cairn.kernel.availability;

import org.jspecify.annotations.NullMarked;
