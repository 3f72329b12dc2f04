// SPDX-License-Identifier: Apache-2.0
/**
 * The protocol kit: black-box tests of etcd's v3 API against any endpoint.
 *
 * <p>Each rule is a test method in a class named {@code *Rules}. Each test gets a {@link
 * io.cairn.conformancetests.protocol.Client} with its own keys, and removes everything that it
 * created. The rules are those of etcd 3.7; {@link io.cairn.conformancetests.protocol.Differences}
 * lists the differences of older versions in one table.
 *
 * <p>The kit depends on the messages of the API, but not on a particular server. It distinguishes
 * servers only by the etcd version that they report.
 *
 * <p>Start reading at {@link io.cairn.conformancetests.protocol.ProtocolExamination}.
 */
@NullMarked
package io.cairn.conformancetests.protocol;

import org.jspecify.annotations.NullMarked;
