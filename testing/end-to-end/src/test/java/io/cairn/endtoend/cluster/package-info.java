// SPDX-License-Identifier: Apache-2.0
/**
 * Tests of clusters of real processes on loopback. Members are killed, paused, partitioned, added,
 * removed and replaced under client load. {@code -Dcairn.server=etcd} runs the same tests against
 * etcd, to show that they expect only etcd's behaviour. Each member's output is kept under {@code
 * target/member-logs}. The tests treat servers as black boxes. Start reading at {@link
 * io.cairn.endtoend.cluster.Cluster}.
 */
@NullMarked
package io.cairn.endtoend.cluster;

import org.jspecify.annotations.NullMarked;
