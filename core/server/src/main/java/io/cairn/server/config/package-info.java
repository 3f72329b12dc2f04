// SPDX-License-Identifier: Apache-2.0
/**
 * The server's configuration: etcd's flags, environment variables and file, with their rules.
 *
 * <p>{@link io.cairn.server.config.OptionTable} lists the sections in which features declare their
 * options. The sections of features that are implemented in other modules are in this package. The
 * command line, the environment and a file yield one list of entries. Those that take effect are
 * validated and converted to a {@link io.cairn.server.config.ServerConfig}. This package normally
 * opens only the configuration file and the users file. On request it also opens the archive's key
 * file and object store. Start reading at {@link io.cairn.server.config.Configuration}.
 */
@NullMarked
package io.cairn.server.config;

import org.jspecify.annotations.NullMarked;
