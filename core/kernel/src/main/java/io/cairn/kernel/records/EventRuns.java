// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.records;

import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;
import java.util.ArrayList;
import java.util.List;

/**
 * Collects encoded events into as few contiguous byte ranges ("runs") as possible. An event extends
 * the current run if it directly follows the previous event in the same array.
 */
@OnLane("owner")
public final class EventRuns {

  private final List<Bytes> runs = new ArrayList<>();
  private byte[] array = {};
  private int from;
  private int to;
  private long bytes;

  /** Appends a run of adjacent encoded events. */
  @SuppressWarnings("ReferenceEquality") // Runs are joined only within the same array.
  public void add(Bytes run) {
    bytes += run.length();
    if (run.array() == array && run.offset() == to) {
      to += run.length();
      return;
    }
    seal();
    array = run.array();
    from = run.offset();
    to = from + run.length();
  }

  /**
   * A saved position to which {@link #rewind} can return.
   *
   * @param sealed the number of completed runs of adjacent events
   * @param open the run that may still grow, possibly empty
   * @param bytes the number of bytes gathered
   */
  public record Mark(int sealed, Bytes open, long bytes) {}

  /** Saves the current position for a later {@link #rewind}. */
  public Mark mark() {
    return new Mark(runs.size(), Bytes.of(array, from, to - from), bytes);
  }

  /** Removes everything that was appended since {@code mark}. */
  public void rewind(Mark mark) {
    runs.subList(mark.sealed(), runs.size()).clear();
    array = mark.open().array();
    from = mark.open().offset();
    to = from + mark.open().length();
    bytes = mark.bytes();
  }

  private void seal() {
    if (to > from) {
      runs.add(Bytes.of(array, from, to - from));
    }
    from = to;
  }

  /** The number of bytes collected. */
  public long bytes() {
    return bytes;
  }

  /** Returns the collected runs of adjacent events. Nothing may be added afterwards. */
  public List<Bytes> finish() {
    seal();
    return runs;
  }
}
