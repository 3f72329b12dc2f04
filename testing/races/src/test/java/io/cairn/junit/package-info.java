// SPDX-License-Identifier: Apache-2.0
/** Races in whole members, which use this package's in-memory disk and network. */
@NullMarked
package io.cairn.junit;

import org.jspecify.annotations.NullMarked;
