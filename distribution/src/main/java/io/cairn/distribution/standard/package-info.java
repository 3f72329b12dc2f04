// SPDX-License-Identifier: Apache-2.0
/**
 * The default distribution.
 *
 * <p>This package lists plugins and must contain nothing else. Start reading at {@link
 * io.cairn.distribution.standard.StandardDistribution}.
 */
@NullMarked
package io.cairn.distribution.standard;

import org.jspecify.annotations.NullMarked;
