// SPDX-License-Identifier: Apache-2.0
/**
 * Engines, views and cursors that delegate every call. They are the base for observers and for
 * engines with one injected fault. The types in this package must never add any behavior.
 *
 * <p>Start reading at {@link io.cairn.conformancetests.forwarding.ForwardingEngine}.
 */
@NullMarked
package io.cairn.conformancetests.forwarding;

import org.jspecify.annotations.NullMarked;
