// SPDX-License-Identifier: Apache-2.0
/**
 * Checks that a cluster honours its responses. Clients write and read through all members and
 * record every response. That record is then compared with each member's stored history. This
 * package uses only the client API and injects no faults itself. Start reading at {@link
 * io.cairn.endtoend.ledger.Ledger}.
 */
@NullMarked
package io.cairn.endtoend.ledger;

import org.jspecify.annotations.NullMarked;
