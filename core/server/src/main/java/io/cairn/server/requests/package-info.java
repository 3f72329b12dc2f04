// SPDX-License-Identifier: Apache-2.0
/**
 * Runs the plugins that take part in requests: interceptors and routes. This package knows no
 * transport. Start with {@code RequestPlugins}.
 */
@NullMarked
package io.cairn.server.requests;

import org.jspecify.annotations.NullMarked;
