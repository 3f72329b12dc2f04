// SPDX-License-Identifier: Apache-2.0
/**
 * The command {@code new}, which generates a Maven project for a plugin or a distribution.
 *
 * <p>This package opens no store. Start reading at {@link io.cairn.cli.project.NewCommand}.
 */
@NullMarked
package io.cairn.cli.project;

import org.jspecify.annotations.NullMarked;
