// SPDX-License-Identifier: Apache-2.0
/** Tests of the peer network, over real connections of this machine. */
@NullMarked
package io.cairn.networkgrpc;

import org.jspecify.annotations.NullMarked;
