// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.history;

import io.cairn.kernel.command.Command;
import io.cairn.spi.auth.Identity;
import org.jspecify.annotations.Nullable;

/**
 * An entry of the log that the members have agreed on.
 *
 * @param index its index
 * @param term the term of the leader that appended it
 * @param identity the user that sent the command; anonymous while authentication is disabled
 * @param command its command; null for an entry without effect on the store
 * @param operation the number of the client operation that caused the entry; 0 if there is none
 * @param appliedNanos when the first member applied it
 */
public record LogEntry(
    long index,
    long term,
    Identity identity,
    @Nullable Command<?> command,
    long operation,
    long appliedNanos) {}
