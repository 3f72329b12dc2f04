// SPDX-License-Identifier: Apache-2.0
/**
 * The compiler of this build. Maven would start javac twice per module, and spend most of that time
 * on warming it up. {@link io.cairn.compiler.SharedCompiler} starts it once. No part of Cairn
 * depends on this package.
 */
@NullMarked
package io.cairn.compiler;

import org.jspecify.annotations.NullMarked;
