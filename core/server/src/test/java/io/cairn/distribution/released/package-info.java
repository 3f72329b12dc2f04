// SPDX-License-Identifier: Apache-2.0
/**
 * Dagger components as programs wrote them for earlier releases. The components see only public
 * classes. If one stops compiling, change the product and not the component.
 */
@NullMarked
package io.cairn.distribution.released;

import org.jspecify.annotations.NullMarked;
