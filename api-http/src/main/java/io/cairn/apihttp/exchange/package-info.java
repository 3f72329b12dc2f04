// SPDX-License-Identifier: Apache-2.0
/**
 * One request and its response, in any version of HTTP. {@code HttpRouter} finds the {@code
 * Endpoint}, which writes to an {@code HttpResponder}. This package knows no particular endpoint.
 */
@NullMarked
package io.cairn.apihttp.exchange;

import org.jspecify.annotations.NullMarked;
