// SPDX-License-Identifier: Apache-2.0
/**
 * The commands for an incident: {@code top}, {@code du} and {@code undo}. They are ordinary clients
 * of a running cluster.
 */
@NullMarked
package io.cairn.cli.incident;

import org.jspecify.annotations.NullMarked;
