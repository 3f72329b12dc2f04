// SPDX-License-Identifier: Apache-2.0
/** A TLS plugin that builds on Cairn's PEM files. */
@NullMarked
package com.example.san;

import org.jspecify.annotations.NullMarked;
