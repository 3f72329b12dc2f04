// SPDX-License-Identifier: Apache-2.0
/** Tests of {@code io.cairn.apihttp.json}. */
@NullMarked
package io.cairn.apihttp.json;

import org.jspecify.annotations.NullMarked;
