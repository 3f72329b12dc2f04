// SPDX-License-Identifier: Apache-2.0
/** Tests of {@code io.cairn.apihttp.keys}. */
@NullMarked
package io.cairn.apihttp.keys;

import org.jspecify.annotations.NullMarked;
