// SPDX-License-Identifier: Apache-2.0
/** Tests of {@code io.cairn.apihttp.connection}. */
@NullMarked
package io.cairn.apihttp.connection;

import org.jspecify.annotations.NullMarked;
