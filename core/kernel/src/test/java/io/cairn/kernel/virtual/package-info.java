// SPDX-License-Identifier: Apache-2.0
/**
 * A world for tests in which time advances only on request and everything runs on the test's
 * thread. Start at {@link io.cairn.virtualtime.VirtualTime}.
 */
@NullMarked
package io.cairn.kernel.virtual;

import org.jspecify.annotations.NullMarked;
