// SPDX-License-Identifier: Apache-2.0
/** Tests of the handlers that precede gRPC, using in-memory channels. */
@NullMarked
package io.cairn.grpctls;

import org.jspecify.annotations.NullMarked;
