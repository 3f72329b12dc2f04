// SPDX-License-Identifier: Apache-2.0
/**
 * Handles a request and its response independently of the HTTP version. {@code HttpRouter} finds
 * the {@code Endpoint}, which writes to an {@code HttpResponder}. This package does not depend on
 * any particular endpoint.
 */
@NullMarked
package io.cairn.apihttp.exchange;

import org.jspecify.annotations.NullMarked;
