// SPDX-License-Identifier: Apache-2.0
/**
 * The promises that clients got, and whether they were kept: clients that write and read through
 * all members and record every response, the history that a member has really stored, and the
 * comparison of the two. Knows servers by their clients only; others cause the faults. Start
 * reading at {@link io.cairn.endtoend.ledger.Ledger}.
 */
@NullMarked
package io.cairn.endtoend.ledger;

import org.jspecify.annotations.NullMarked;
