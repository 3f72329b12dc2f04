// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.store;

import java.util.List;

/**
 * Executes one of two lists of operations, depending on comparisons.
 *
 * @param compares the comparisons, all of which must hold for success
 * @param success the operations to execute if all comparisons hold
 * @param failure the operations to execute otherwise
 */
public record TxnRequest(List<Compare> compares, List<Operation> success, List<Operation> failure)
    implements Operation {}
