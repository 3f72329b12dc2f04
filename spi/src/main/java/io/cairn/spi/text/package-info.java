// SPDX-License-Identifier: Apache-2.0
/**
 * Text formats that several modules write without a library. This package knows nothing of the
 * store. Start reading at {@link JsonString}.
 */
@NullMarked
package io.cairn.spi.text;

import org.jspecify.annotations.NullMarked;
