// SPDX-License-Identifier: Apache-2.0
/**
 * The server's configuration: etcd's flags, environment variables and file, with their rules.
 *
 * <p>{@link io.cairn.distribution.config.OptionTable} lists the sections in which features declare
 * their options. The sections of features that are implemented in other modules are in this
 * package. The command line, the environment or a file yields a map of option values, which is
 * validated and converted to a {@link io.cairn.distribution.config.ServerConfig}. This package
 * normally opens only the configuration file and the users file. On request it also opens the
 * archive's key file and object store. Start reading at {@link
 * io.cairn.distribution.config.Configuration}.
 */
@NullMarked
package io.cairn.distribution.config;

import org.jspecify.annotations.NullMarked;
