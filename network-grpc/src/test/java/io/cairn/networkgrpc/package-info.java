// SPDX-License-Identifier: Apache-2.0
/** Tests of the peer network over real loopback connections. */
@NullMarked
package io.cairn.networkgrpc;

import org.jspecify.annotations.NullMarked;
