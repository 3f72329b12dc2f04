// SPDX-License-Identifier: Apache-2.0
/** An extension that warns when the disk of the data directory is almost full. */
@NullMarked
package com.example.space;

import org.jspecify.annotations.NullMarked;
