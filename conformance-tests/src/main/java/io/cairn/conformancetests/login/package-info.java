// SPDX-License-Identifier: Apache-2.0
/**
 * The kit for login plugins. It calls a {@link io.cairn.spi.auth.PasswordCheck} as a member does.
 * Start with {@link io.cairn.conformancetests.login.LoginConformance}.
 */
@NullMarked
package io.cairn.conformancetests.login;

import org.jspecify.annotations.NullMarked;
