// SPDX-License-Identifier: Apache-2.0
/**
 * Assembles one member, and decides what it does with its data when it starts.
 *
 * <p>This package reaches the outside world only through {@code spi} and never waits for another
 * thread, so the simulator runs it unchanged. Start reading at {@link
 * io.cairn.member.MemberComponent}, then {@link io.cairn.member.MemberRun} and {@code StartAction}.
 */
@NullMarked
package io.cairn.member;

import org.jspecify.annotations.NullMarked;
