// SPDX-License-Identifier: Apache-2.0
/**
 * A naive model of etcd's key space, and random histories that compare the kernel with it. Start at
 * {@link io.cairn.kernel.model.KeySpaceModel}.
 */
@NullMarked
package io.cairn.kernel.model;

import org.jspecify.annotations.NullMarked;
