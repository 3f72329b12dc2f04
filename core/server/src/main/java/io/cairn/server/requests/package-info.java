// SPDX-License-Identifier: Apache-2.0
/**
 * Runs the plugins that take part in requests: interceptors and routes. Interceptors, the audit log
 * and the count of the load are hooks of one wrapper, {@code HookedStore}. This package knows no
 * transport. Start with {@code RequestPlugins}.
 */
@NullMarked
package io.cairn.server.requests;

import org.jspecify.annotations.NullMarked;
