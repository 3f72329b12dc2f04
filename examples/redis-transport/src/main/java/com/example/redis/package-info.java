// SPDX-License-Identifier: Apache-2.0
/** A transport for the commands GET, SET, DEL and AUTH of Redis. */
@NullMarked
package com.example.redis;

import org.jspecify.annotations.NullMarked;
