// SPDX-License-Identifier: Apache-2.0
/**
 * Messages between the members of a cluster. The network can be simulated. It must never know the
 * content of messages, nor decide which members belong to the cluster; consensus does that.
 *
 * <h2>Rules</h2>
 *
 * <ul>
 *   <li>N1 Messages between two members on one channel arrive in order or not at all, and possibly
 *       late; nothing is delivered twice by one connection.
 *   <li>N2 A request to join counts as certified for a peer URL only if the caller has presented a
 *       certificate that was verified and is valid for the host of that URL.
 * </ul>
 *
 * <p>Start reading at {@link PeerNetwork}.
 */
@NullMarked
package io.cairn.spi.network;

import org.jspecify.annotations.NullMarked;
