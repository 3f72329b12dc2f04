// SPDX-License-Identifier: Apache-2.0
/** A storage decorator that compresses values. */
@NullMarked
package com.example.deflate;

import org.jspecify.annotations.NullMarked;
