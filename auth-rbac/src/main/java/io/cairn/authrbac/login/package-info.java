// SPDX-License-Identifier: Apache-2.0
/**
 * Passwords and tokens. They are local to a member and never affect the result of applying an
 * entry. Start at {@link io.cairn.authrbac.login.RbacAuthenticator}.
 */
@NullMarked
package io.cairn.authrbac.login;

import org.jspecify.annotations.NullMarked;
