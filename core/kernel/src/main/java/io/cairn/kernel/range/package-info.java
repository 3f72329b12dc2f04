// SPDX-License-Identifier: Apache-2.0
/**
 * Reads ranges of keys, with etcd's options and their quirks. A read uses either a published state
 * of the index or the state that a transaction is writing.
 *
 * <p>This package knows nothing of callers, lanes or permissions. Start at {@link
 * io.cairn.kernel.range.RangeReader}.
 */
@NullMarked
package io.cairn.kernel.range;

import org.jspecify.annotations.NullMarked;
