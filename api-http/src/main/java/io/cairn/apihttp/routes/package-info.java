// SPDX-License-Identifier: Apache-2.0
/**
 * Serves the HTTP routes of plugins. The server authenticates the requests and runs the handlers.
 */
@NullMarked
package io.cairn.apihttp.routes;

import org.jspecify.annotations.NullMarked;
