// SPDX-License-Identifier: Apache-2.0
/** Tests of the handlers that precede gRPC, on channels in memory. */
@NullMarked
package io.cairn.grpctls;

import org.jspecify.annotations.NullMarked;
