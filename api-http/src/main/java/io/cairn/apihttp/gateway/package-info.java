// SPDX-License-Identifier: Apache-2.0
/**
 * etcd's JSON gateway. {@code Gateway} takes the routes from the annotations in the {@code .proto}
 * files, and {@code GatewayCall} runs the same calls that gRPC clients make.
 */
@NullMarked
package io.cairn.apihttp.gateway;

import org.jspecify.annotations.NullMarked;
