// SPDX-License-Identifier: Apache-2.0
/**
 * The suites that test whether a plugin satisfies its contract.
 *
 * <p>A plugin's tests extend a suite and implement one method, which creates an instance; they
 * override nothing else. Each rule of a contract is a nested class with the rule's number and text.
 * The suites depend on the SPI, but not on any plugin. The suites themselves are tested with
 * deliberately faulty engines, each of which breaks one rule.
 *
 * <h2>Storage</h2>
 *
 * <p>{@link io.cairn.conformancetests.StorageConformance} is the whole kit. It tests S1 to S14 and
 * the descriptor, kills child processes, and runs the random histories of {@link
 * io.cairn.conformancetests.explore}, also under power cuts and disk faults. If a backend declines
 * a capability, the suite tests the behaviour that the contract defines for that case, and
 * publishes a test report entry {@code declined}.
 *
 * <p>{@code StorageRules} lists the rules. It also records which parts of a rule a black-box test
 * cannot cover, and every report lists these gaps. {@link io.cairn.conformancetests.StorageKit}
 * runs the suites on a jar, and needs no test class.
 *
 * <h2>Other contracts</h2>
 *
 * <p>The subpackages have the suites for consensus engines, for transports, and for servers that
 * speak etcd's protocol.
 *
 * <p>Start reading at {@link io.cairn.conformancetests.StorageConformance}.
 */
@NullMarked
package io.cairn.conformancetests;

import org.jspecify.annotations.NullMarked;
