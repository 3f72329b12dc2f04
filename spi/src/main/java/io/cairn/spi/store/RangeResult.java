// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.store;

import java.util.List;

/**
 * The key-values of a range.
 *
 * @param header the header
 * @param kvs the key-values, encoded (V1), in the requested order
 * @param more whether the limit truncated the result
 * @param count the number of keys in the range at the revision read, before the limit and filters
 *     are applied
 */
public record RangeResult(ResponseHeader header, List<Bytes> kvs, boolean more, long count)
    implements OperationResult, RangeAnswer {}
