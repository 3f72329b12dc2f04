// SPDX-License-Identifier: Apache-2.0
/**
 * Holds users, roles and permissions as replicated state. The state depends only on the applied
 * commands. Start at {@link io.cairn.authrbac.state.RbacAccess}.
 */
@NullMarked
package io.cairn.authrbac.state;

import org.jspecify.annotations.NullMarked;
