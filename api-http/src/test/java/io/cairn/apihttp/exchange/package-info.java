// SPDX-License-Identifier: Apache-2.0
/** Tests of {@code io.cairn.apihttp.exchange}. */
@NullMarked
package io.cairn.apihttp.exchange;

import org.jspecify.annotations.NullMarked;
