// SPDX-License-Identifier: Apache-2.0
/** An HTTP route on the client port. */
@NullMarked
package com.example.countroute;

import org.jspecify.annotations.NullMarked;
