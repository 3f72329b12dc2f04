// SPDX-License-Identifier: Apache-2.0
/**
 * The parts of a simulated cluster: consensus and storage.
 *
 * <p>Start reading at {@link io.cairn.simulator.parts.Parts}. A consensus engine is provided by a
 * {@link io.cairn.conformancetests.consensus.ConsensusFixture}, the same class that the conformance
 * kit uses. The engine may implement optional interfaces ({@link
 * io.cairn.simulator.parts.KnownLog}, {@link io.cairn.simulator.parts.CoreInside}). A storage
 * backend needs no adaptation. Cairn's own engines and backends are plugged in like any others.
 * This package does not know the structure of a cluster or its faults.
 */
@NullMarked
package io.cairn.simulator.parts;

import org.jspecify.annotations.NullMarked;
