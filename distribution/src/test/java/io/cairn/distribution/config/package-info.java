// SPDX-License-Identifier: Apache-2.0
/**
 * Tests of the options with the default plugins. They use package-private classes of the server.
 */
@NullMarked
package io.cairn.distribution.config;

import org.jspecify.annotations.NullMarked;
