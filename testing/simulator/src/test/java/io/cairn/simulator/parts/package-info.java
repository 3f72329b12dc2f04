// SPDX-License-Identifier: Apache-2.0
/** Parts other than Cairn's own, correct and faulty ones. */
@NullMarked
package io.cairn.simulator.parts;

import org.jspecify.annotations.NullMarked;
