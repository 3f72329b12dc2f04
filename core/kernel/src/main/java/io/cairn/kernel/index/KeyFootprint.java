// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.index;

/**
 * What the records of one key take. Each record counts with its key and its value.
 *
 * @param liveBytes the size of the current record; 0 if the key is deleted
 * @param historyRecords the number of replaced records and tombstones
 */
public record KeyFootprint(long liveBytes, long historyRecords, long historyBytes) {}
