// SPDX-License-Identifier: Apache-2.0
/**
 * Tests of the server's process with the default plugins. They use package-private classes of the
 * server.
 */
@NullMarked
package io.cairn.distribution.process;

import org.jspecify.annotations.NullMarked;
