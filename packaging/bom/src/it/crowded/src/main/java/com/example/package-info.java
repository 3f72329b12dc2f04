// SPDX-License-Identifier: Apache-2.0
/** A program with an old gRPC of its own, which is built against Cairn's installed artifacts. */
@NullMarked
package com.example;

import org.jspecify.annotations.NullMarked;
