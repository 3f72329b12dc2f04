// SPDX-License-Identifier: Apache-2.0
/**
 * Checks passwords and tokens. This work is local to a member and never affects the result of
 * applying an entry. Start at {@link io.cairn.authrbac.login.RbacAuthenticator}.
 */
@NullMarked
package io.cairn.authrbac.login;

import org.jspecify.annotations.NullMarked;
