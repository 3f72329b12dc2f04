// SPDX-License-Identifier: Apache-2.0
/**
 * Tests whether a transport satisfies the contract {@code io.cairn.spi.transport}.
 *
 * <p>{@link io.cairn.conformancetests.transport.TransportConformance} has a class per rule. In that
 * suite, the transport serves a scripted store to clients of etcd's gRPC API. The suite therefore
 * cannot test transports of other protocols.
 *
 * <p>This package must never depend on a transport or on Cairn's store. Start reading at {@link
 * io.cairn.conformancetests.transport.TransportFixture}.
 */
@NullMarked
package io.cairn.conformancetests.transport;

import org.jspecify.annotations.NullMarked;
