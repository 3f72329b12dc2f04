// SPDX-License-Identifier: Apache-2.0
/**
 * Finds out whether this member can serve and whether its leader is good, and acts on both.
 *
 * <table>
 * <caption>States, causes and effects</caption>
 * <tr><th>state</th><th>cause</th><th>effect</th></tr>
 * <tr><td>serving</td><td>none of the following</td><td>none</td></tr>
 * <tr><td>behind</td><td>its disk or its reads are late, and a peer serves promptly</td>
 * <td>new requests go to other members</td></tr>
 * <tr><td>unavailable</td><td>its reads are blocked, and a peer serves promptly or no majority
 * responds</td><td>waiting reads and watches move too, and the member is not ready</td></tr>
 * <tr><td>any</td><td>renewals reach no confirmed leader</td><td>streams of renewals move</td></tr>
 * <tr><td>any</td><td>no leader is known for long</td><td>streams that require one end</td></tr>
 * <tr><td>any</td><td>it leads, and its log is late</td><td>it hands over to a member that is
 * better off</td></tr>
 * <tr><td>any</td><td>it follows, and the leader's messages are late</td><td>it asks the other
 * voters to replace the leader</td></tr>
 * </table>
 *
 * <p>{@code Symptoms} measures this member, and {@code PeerReports} asks the others. {@code
 * Findings} decides the first four rows, and {@code Succession} the last two. {@link
 * io.cairn.kernel.availability.AvailabilityMonitor} runs them at each tick.
 *
 * <p>Durations count ticks, so a pause of the process is not taken for a fault. A wrong decision
 * costs a repeated request or an election, but never makes a response wrong. Of the consensus
 * engine, the package knows only whether it needs a majority.
 */
@NullMarked
package io.cairn.kernel.availability;

import org.jspecify.annotations.NullMarked;
