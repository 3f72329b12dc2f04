// SPDX-License-Identifier: Apache-2.0
/**
 * The commands that ask running members whether they are healthy, for containers and for the Helm
 * chart. They change nothing.
 */
@NullMarked
package io.cairn.cli.health;

import org.jspecify.annotations.NullMarked;
