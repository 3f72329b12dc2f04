// SPDX-License-Identifier: Apache-2.0
/**
 * Tests that install the archive: with its script, as a Debian package, and in a container image.
 * The tests use no container engine and leave the machine's packages unchanged. They run in
 * separate root directories, within temporary mount namespaces.
 *
 * <p>Start with {@link io.cairn.endtoend.install.ContainerImage}.
 */
@NullMarked
package io.cairn.endtoend.install;

import org.jspecify.annotations.NullMarked;
