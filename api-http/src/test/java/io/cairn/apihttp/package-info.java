// SPDX-License-Identifier: Apache-2.0
/** Unit tests of the HTTP API. Complete requests are tested in {@code end-to-end}. */
@NullMarked
package io.cairn.apihttp;

import org.jspecify.annotations.NullMarked;
