// SPDX-License-Identifier: Apache-2.0
/** The error that a program gets for invalid options of a server. */
@NullMarked
package io.cairn.distribution.config;

import org.jspecify.annotations.NullMarked;
