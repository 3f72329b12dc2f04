// SPDX-License-Identifier: Apache-2.0
/**
 * The command {@code cairnutl follow} keeps a restored copy of a cluster (the target) equal to the
 * original (the source), through the public API alone.
 *
 * <p>Two stores that are equal at one revision stay equal if the events of each later revision are
 * written as one transaction. The target must therefore never create a revision itself. Only a
 * switch changes the source.
 *
 * <p>This package does not know which side is etcd and which is Cairn. Start reading at {@code
 * Phase}, and then {@code Follower}. Clock, threads and network are reached through {@code Host}
 * and {@code Access}, so that the simulator can run the command.
 */
@NullMarked
package io.cairn.cli.follow;

import org.jspecify.annotations.NullMarked;
