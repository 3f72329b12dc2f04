// SPDX-License-Identifier: Apache-2.0
/**
 * Role-based access control that is compatible with etcd.
 *
 * <p>The package {@code state} holds the replicated users, roles and permissions. The package
 * {@code login} checks passwords and tokens locally.
 */
@NullMarked
package io.cairn.authrbac;

import org.jspecify.annotations.NullMarked;
