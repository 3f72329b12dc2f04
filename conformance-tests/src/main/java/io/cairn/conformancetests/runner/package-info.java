// SPDX-License-Identifier: Apache-2.0
/**
 * The command-line runner for the kits: {@code java -jar cairn-conformance-tests-...-all.jar KIT
 * OPTIONS}.
 *
 * <p>This package uses the commands of the kits, but must never depend on rules or suites. Start
 * reading at {@link io.cairn.conformancetests.runner.Runner}.
 */
@NullMarked
package io.cairn.conformancetests.runner;

import org.jspecify.annotations.NullMarked;
