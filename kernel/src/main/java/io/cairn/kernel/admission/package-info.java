// SPDX-License-Identifier: Apache-2.0
/**
 * Limits on the replicated state that every member keeps in memory: the key index and the leases.
 *
 * <p>The member that receives a request checks the limits before proposing the request. A limit
 * must never influence applying or recovery, because members have different amounts of memory.
 * Start reading at {@link io.cairn.kernel.admission.MemoryAdmission}.
 */
@NullMarked
package io.cairn.kernel.admission;

import org.jspecify.annotations.NullMarked;
