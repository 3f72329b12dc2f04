// SPDX-License-Identifier: Apache-2.0
/** A peer network that builds on Cairn's own. */
@NullMarked
package com.example.pinned;

import org.jspecify.annotations.NullMarked;
