// SPDX-License-Identifier: Apache-2.0
/**
 * Typed declarations of options. A feature declares constants in its {@link
 * io.cairn.server.option.OptionSection}. The flags, variables, keys of the file, help text and
 * reference page all follow from them.
 */
@NullMarked
package io.cairn.server.option;

import org.jspecify.annotations.NullMarked;
