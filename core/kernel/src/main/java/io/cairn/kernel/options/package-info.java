// SPDX-License-Identifier: Apache-2.0
/**
 * The configuration of a kernel. This package depends on nothing else in the kernel, so that every
 * other package may use it. Start at {@link io.cairn.kernel.options.KernelOptions}.
 */
@NullMarked
package io.cairn.kernel.options;

import org.jspecify.annotations.NullMarked;
