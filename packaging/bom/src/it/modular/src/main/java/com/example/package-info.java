// SPDX-License-Identifier: Apache-2.0
/** A modular program that is built against Cairn's installed artifacts. */
@NullMarked
package com.example;

import org.jspecify.annotations.NullMarked;
