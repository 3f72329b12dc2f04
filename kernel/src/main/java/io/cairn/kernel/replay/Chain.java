// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.replay;

import io.cairn.kernel.archive.Point;
import io.cairn.kernel.archive.Segment;
import java.util.List;

/**
 * The archive segments to replay in order to reach a target point: one base, followed by deltas.
 *
 * @param segments the base, and then the deltas in order
 * @param end the target if the chain reaches it, otherwise the end of the last segment
 */
record Chain(List<Segment> segments, Point end, boolean reachesTarget) {
  /** Returns the total content size of the base and the deltas. */
  long bytes() {
    return segments.stream().mapToLong(Segment::bytes).sum();
  }
}
