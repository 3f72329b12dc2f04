// SPDX-License-Identifier: Apache-2.0
/**
 * Limits on the replicated state: the size of the store, the key index and the number of leases.
 *
 * <p>The member that receives a request checks the limits before proposing the request. A limit
 * must never influence applying or recovery, because members differ in memory and backend. Nor does
 * it start any upkeep. Start reading at {@link io.cairn.kernel.admission.WriteAdmission}.
 */
@NullMarked
package io.cairn.kernel.admission;

import org.jspecify.annotations.NullMarked;
