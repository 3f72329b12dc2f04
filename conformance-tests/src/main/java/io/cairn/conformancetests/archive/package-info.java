// SPDX-License-Identifier: Apache-2.0
/**
 * Tests whether an object store satisfies the contract {@code io.cairn.spi.archive}.
 *
 * <p>This package does not depend on any store. Start at {@link
 * io.cairn.conformancetests.archive.ArchiveFixture}.
 */
@NullMarked
package io.cairn.conformancetests.archive;

import org.jspecify.annotations.NullMarked;
