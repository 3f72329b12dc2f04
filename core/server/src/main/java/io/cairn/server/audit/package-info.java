// SPDX-License-Identifier: Apache-2.0
/**
 * The audit log: who did what, as one JSON line for each call. When enabled, it wraps the store
 * that serves clients. Start at {@link io.cairn.server.audit.AuditHook}.
 *
 * <p>Values, passwords, tokens and hashes are never recorded: records are built from explicitly
 * listed request fields, not from whole requests.
 */
@NullMarked
package io.cairn.server.audit;

import org.jspecify.annotations.NullMarked;
