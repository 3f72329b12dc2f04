// SPDX-License-Identifier: Apache-2.0
/** Tests of {@code io.cairn.apihttp.monitoring}. */
@NullMarked
package io.cairn.apihttp.monitoring;

import org.jspecify.annotations.NullMarked;
