// SPDX-License-Identifier: Apache-2.0
/**
 * The contract of a transport: passes client requests to a {@link io.cairn.spi.store.StoreService}
 * and returns the results.
 *
 * <h2>Rules</h2>
 *
 * <ul>
 *   <li>T1 A transport decodes requests and encodes results; all checks are in the store. Each call
 *       reaches the store with its own client's credentials, never as {@link
 *       io.cairn.spi.store.Caller#LOCAL}.
 *   <li>T2 {@code start} returns when every address is bound; from then on requests are served. If
 *       one address cannot be bound nothing stays bound.
 *   <li>T3 {@code drain} ends watches and lets running calls finish until the given time; no new
 *       call is accepted. {@code stop} ends everything at once.
 *   <li>T4 A malformed or hostile request ends at most its own connection.
 * </ul>
 */
@NullMarked
package io.cairn.spi.transport;

import org.jspecify.annotations.NullMarked;
