// SPDX-License-Identifier: Apache-2.0
/** A server with only the four plugins that every server needs. */
@NullMarked
package com.example.minimal;

import org.jspecify.annotations.NullMarked;
