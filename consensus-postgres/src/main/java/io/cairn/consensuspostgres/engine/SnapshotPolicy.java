// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensuspostgres.engine;

/**
 * When the journal's snapshot is replaced, and when it may be loaded.
 *
 * @param segmentBytesMin the size that a log segment must reach before a snapshot replaces it
 * @param loadsDistrusted whether the operator accepts a snapshot that may hold diverged data
 */
record SnapshotPolicy(long segmentBytesMin, boolean loadsDistrusted) {}
