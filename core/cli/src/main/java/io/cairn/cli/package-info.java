// SPDX-License-Identifier: Apache-2.0
/**
 * The command-line tools. {@code cairnutl} works on the files of a stopped member and on backups.
 * Only the commands that migrate a store connect to running servers.
 *
 * <p>This module does not depend on any backend or consensus engine. The distribution provides them
 * ({@link io.cairn.operations.BackendSource}, {@link io.cairn.operations.ClusterFounding}), so the
 * tool supports the same backends and engines as the server. Start reading at {@link
 * io.cairn.cli.Cairnutl}.
 */
@NullMarked
package io.cairn.cli;

import org.jspecify.annotations.NullMarked;
