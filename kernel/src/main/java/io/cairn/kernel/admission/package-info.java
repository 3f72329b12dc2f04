// SPDX-License-Identifier: Apache-2.0
/**
 * Limits on the replicated state that every member keeps in memory: the key index and the leases.
 *
 * <p>A limit is checked by the member that receives a request, before it proposes anything. It must
 * never influence applying or recovery, because members have different amounts of memory. Start
 * reading at {@link io.cairn.kernel.admission.MemoryAdmission}.
 */
@NullMarked
package io.cairn.kernel.admission;

import org.jspecify.annotations.NullMarked;
