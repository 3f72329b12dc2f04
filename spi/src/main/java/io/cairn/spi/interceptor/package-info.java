// SPDX-License-Identifier: Apache-2.0
/**
 * The contract of an interceptor, which allows or refuses requests before the store sees them.
 * Start with {@link io.cairn.spi.interceptor.Interceptor}.
 *
 * <h2>Rules for an interceptor</h2>
 *
 * <ul>
 *   <li>I1 It allows each request, or refuses it with a {@link io.cairn.spi.store.Refusal}. It
 *       throws nothing else, although the store has not validated the request yet.
 *   <li>I2 It refuses a forbidden operation wherever that operation stands in a transaction. It
 *       also refuses other requests that delete, read or store the same thing.
 *   <li>I3 It does not change the bytes of a request.
 *   <li>I4 It may be called by several threads at once.
 * </ul>
 *
 * <p>{@code InterceptorConformance} of {@code cairn-conformance-tests} tests these rules.
 *
 * <h2>Rules for the server</h2>
 *
 * <ul>
 *   <li>I5 The member that receives a request presents it once, whichever transport carries it.
 *       This happens after authentication, and before permissions are checked or anything is
 *       proposed. Members may therefore run different interceptors.
 *   <li>I6 The server presents the requests that {@link io.cairn.spi.interceptor.Request.Kind}
 *       lists, except for the process's own reads and watches. It never presents lease renewals, a
 *       client's withdrawal from a lock or election, or calls of the Auth, Cluster and Maintenance
 *       services. A faulty interceptor thus cannot fail a health check, let a lease expire, or
 *       prevent a repair.
 *   <li>I7 Interceptors run one after another, by ascending {@code order} and then by name. The
 *       first refusal is final, and a refused request has no effect.
 *   <li>I8 If an interceptor throws or exceeds its timeout, that request is refused and the member
 *       continues.
 * </ul>
 */
@NullMarked
package io.cairn.spi.interceptor;

import org.jspecify.annotations.NullMarked;
