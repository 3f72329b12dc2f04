// SPDX-License-Identifier: Apache-2.0
/**
 * The archive outside the checkout: installed by its script, as a package of Debian, and in a
 * container's image. No container engine and no package of the machine is touched: everything
 * happens in folders that serve as roots, within mount namespaces that end with their processes.
 *
 * <p>Start with {@link io.cairn.endtoend.install.ContainerImage}.
 */
@NullMarked
package io.cairn.endtoend.install;

import org.jspecify.annotations.NullMarked;
