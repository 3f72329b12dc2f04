// SPDX-License-Identifier: Apache-2.0
/**
 * The installed plugins: those that a distribution lists, and those in drop-in jars.
 *
 * <p>This package checks plugins and chooses among them. It gives drop-ins their class loaders. It
 * must not know what the parts of plugins do. Start reading at {@link
 * io.cairn.server.plugins.Plugins}.
 */
@NullMarked
package io.cairn.server.plugins;

import org.jspecify.annotations.NullMarked;
