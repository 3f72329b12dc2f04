// SPDX-License-Identifier: Apache-2.0
/**
 * The API of the store for transports and embedding programs.
 *
 * <p>A {@link io.cairn.spi.store.StoreService} has six services, those of etcd's v3 API. Every
 * request and result has the meaning that it has in etcd 3.7. Requests and results are records;
 * stored key-values and events cross the API in their encoded form ({@link
 * io.cairn.spi.store.KeyValueFormat}, {@link io.cairn.spi.store.EventFormat}), so that a transport
 * can copy them without decoding.
 *
 * <h2>Rules</h2>
 *
 * <ul>
 *   <li>V1-V5 are the encodings: see {@code KeyValueFormat} and {@code EventFormat}.
 *   <li>V6 Every method may be called from any thread and never blocks. A stage that is not
 *       complete at return completes on a lane of the store or on the executor of its call: its
 *       dependent actions must be short and not block.
 *   <li>V7 Only the store validates requests, and it runs its checks in the same order as etcd. A
 *       refusal is a {@link io.cairn.spi.store.StoreException} with a {@link
 *       io.cairn.spi.store.Reason}; the stage fails with exactly that exception, never wrapped.
 *       Methods that do not return a stage throw it. No method throws any other exception.
 *   <li>V8 The store keeps the slices that it is given; slices that it returns stay valid forever.
 *   <li>V9 A refused request has no effect, with three exceptions: after {@link
 *       io.cairn.spi.store.Reason.TimedOut} and {@link io.cairn.spi.store.Reason.Internal} the
 *       outcome is unknown; after {@link io.cairn.spi.store.Reason.AnswerTooLarge} the request was
 *       executed.
 *   <li>V10 An unknown numeric value of an enumeration is passed as {@code UNKNOWN}.
 * </ul>
 */
@NullMarked
package io.cairn.spi.store;

import org.jspecify.annotations.NullMarked;
