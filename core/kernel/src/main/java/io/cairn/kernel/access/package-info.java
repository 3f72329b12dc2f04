// SPDX-License-Identifier: Apache-2.0
/**
 * The service for users, roles and permissions. It delegates to the access control that the
 * distribution was built with. Start at {@link io.cairn.kernel.access.AuthFacade}.
 */
@NullMarked
package io.cairn.kernel.access;

import org.jspecify.annotations.NullMarked;
