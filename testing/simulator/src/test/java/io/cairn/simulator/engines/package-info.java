// SPDX-License-Identifier: Apache-2.0
/** Tests of the state of an engine after its process exits. */
@NullMarked
package io.cairn.simulator.engines;

import org.jspecify.annotations.NullMarked;
