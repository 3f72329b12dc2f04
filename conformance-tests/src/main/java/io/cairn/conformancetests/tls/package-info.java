// SPDX-License-Identifier: Apache-2.0
/**
 * Tests whether a TLS provider satisfies the contract {@code io.cairn.spi.tls}.
 *
 * <p>{@link io.cairn.conformancetests.tls.TlsConformance} has a class per rule. It connects two
 * engines in memory; no socket is opened.
 *
 * <p>This package must never depend on a provider. Start reading at {@link
 * io.cairn.conformancetests.tls.TlsFixture}.
 */
@NullMarked
package io.cairn.conformancetests.tls;

import org.jspecify.annotations.NullMarked;
