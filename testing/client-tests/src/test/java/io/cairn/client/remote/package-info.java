// SPDX-License-Identifier: Apache-2.0
/** Tests of the connection's parts that need no server. */
@NullMarked
package io.cairn.client.remote;

import org.jspecify.annotations.NullMarked;
