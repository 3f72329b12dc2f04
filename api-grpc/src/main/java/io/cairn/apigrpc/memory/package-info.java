// SPDX-License-Identifier: Apache-2.0
/**
 * Limits the memory used by in-flight requests, responses and watch events. This package does not
 * depend on connections or API methods. Start reading at {@code Budget}; the other classes are
 * policies for one.
 */
@NullMarked
package io.cairn.apigrpc.memory;

import org.jspecify.annotations.NullMarked;
