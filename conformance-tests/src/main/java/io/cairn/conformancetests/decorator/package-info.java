// SPDX-License-Identifier: Apache-2.0
/**
 * The kit for storage decorators, which complements the storage kit. Start with {@link
 * io.cairn.conformancetests.decorator.DecoratorConformance}.
 */
@NullMarked
package io.cairn.conformancetests.decorator;

import org.jspecify.annotations.NullMarked;
