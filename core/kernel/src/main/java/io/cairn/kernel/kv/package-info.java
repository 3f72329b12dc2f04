// SPDX-License-Identifier: Apache-2.0
/**
 * The key-value service. It validates requests in the same order as etcd, passes writes to
 * consensus, and serves reads from the published state. A short range that is in memory is read on
 * the caller's thread. Other reads run on a read lane.
 *
 * <p>The service changes no state itself and never blocks. Start at {@link
 * io.cairn.kernel.kv.KvFacade}.
 */
@NullMarked
package io.cairn.kernel.kv;

import org.jspecify.annotations.NullMarked;
