// SPDX-License-Identifier: Apache-2.0
/** An interceptor that validates values. */
@NullMarked
package com.example.jsonpolicy;

import org.jspecify.annotations.NullMarked;
