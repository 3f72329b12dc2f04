// SPDX-License-Identifier: Apache-2.0
/**
 * Tests of {@code cairnutl follow} and {@code cairnutl snapshot from-kine}, against real servers
 * and through proxies that inject faults.
 */
@NullMarked
package io.cairn.endtoend.migration;

import org.jspecify.annotations.NullMarked;
