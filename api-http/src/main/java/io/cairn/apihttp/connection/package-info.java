// SPDX-License-Identifier: Apache-2.0
/**
 * Carries requests and responses over HTTP/1.1 ({@code HttpConnectionHandler}), HTTP/2 ({@code
 * Http2Request}) and WebSockets. This package does not depend on any particular endpoint.
 */
@NullMarked
package io.cairn.apihttp.connection;

import org.jspecify.annotations.NullMarked;
