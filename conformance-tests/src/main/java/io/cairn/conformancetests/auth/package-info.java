// SPDX-License-Identifier: Apache-2.0
/**
 * Tests whether access control satisfies the contract {@code io.cairn.spi.auth}.
 *
 * <p>{@link io.cairn.conformancetests.auth.AccessConformance} has a class per rule. It applies
 * commands as a member does, and keeps the rows in memory.
 *
 * <p>This package must never depend on an implementation. Start reading at {@link
 * io.cairn.conformancetests.auth.AccessFixture}.
 */
@NullMarked
package io.cairn.conformancetests.auth;

import org.jspecify.annotations.NullMarked;
