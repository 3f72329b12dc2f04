// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.index;

/**
 * The newest record of an existing key.
 *
 * @param createRevision the revision of the put that created the key, or recreated it after its
 *     last deletion
 * @param modRevision the revision (main) of the last put
 * @param sub the position of that put within its revision
 * @param version the number of puts since the key was created, at least 1
 */
public record KeyRecord(long createRevision, long modRevision, int sub, long version) {}
