// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.explore;

import io.cairn.spi.storage.Table;
import io.cairn.spi.store.Bytes;
import java.util.List;
import java.util.stream.Stream;

/**
 * The vocabulary of histories, for static import. Bytes are written in hexadecimal, and {@code
 * "ff*3 0061"} is short for {@code "ffffff0061"}.
 */
public final class Steps {
  /** A table with keys in any order. */
  public static final Table A = new Table("a", Table.KeyOrder.ANY);

  /** A table whose name begins with the name of another table. */
  public static final Table AB = new Table("ab", Table.KeyOrder.ANY);

  /** A table with ascending keys. */
  public static final Table LOG = new Table("log", Table.KeyOrder.ASCENDING);

  /** The number of a view that is opened for one read. */
  public static final int NEW_VIEW = 0;

  static final List<Table> TABLES = List.of(AB, LOG, A);

  private Steps() {}

  /** Commits a batch. */
  public static Step commit(Edit... edits) {
    return new Step.Commit(List.of(edits));
  }

  /** Commits a batch that throws, and reopens the engine. */
  public static Step failCommit(Edit... edits) {
    return new Step.FailCommit(List.of(edits));
  }

  /** Makes a barrier. */
  public static Step barrier() {
    return Step.Simple.BARRIER;
  }

  /** Reclaims space. */
  public static Step reclaim() {
    return Step.Simple.RECLAIM;
  }

  /** Asks all later reclaims to return early. */
  public static Step stopReclaiming() {
    return Step.Simple.STOP_RECLAIMING;
  }

  /** Reads everything in a new view. */
  public static Step readAll() {
    return Step.Simple.READ_ALL;
  }

  /** Expects the directory to be in use. */
  public static Step openTwice() {
    return Step.Simple.OPEN_TWICE;
  }

  /** Closes the engine without a barrier, and opens it with this much memory. */
  public static Step reopen(int mebibytes) {
    return new Step.Reopen(mebibytes);
  }

  /** Opens the view with this positive number. */
  public static Step openView(int view) {
    return new Step.OpenView(view);
  }

  /** Reads everything in a view, and closes it. */
  public static Step closeView(int view) {
    return new Step.CloseView(view);
  }

  /** Looks up keys. */
  public static Step get(int view, Table table, String... keys) {
    return new Step.Get(view, table, Stream.of(keys).map(Hex::parse).toList());
  }

  /** Reads the first entries of a range. */
  public static Step scan(int view, Table table, String from, String to, int entries) {
    return new Step.Scan(view, table, Hex.parse(from), Hex.parse(to), false, entries);
  }

  /** Reads the last entries of a range. */
  public static Step scanReverse(int view, Table table, String from, String to, int entries) {
    return new Step.Scan(view, table, Hex.parse(from), Hex.parse(to), true, entries);
  }

  /** Runs commits, barriers and reclaims while other threads read. */
  public static Step withReaders(Step... steps) {
    return new Step.Race(Step.Rival.READERS, List.of(steps));
  }

  /** Runs commits and barriers while another thread reclaims space. */
  public static Step withReclaimer(Step... steps) {
    return new Step.Race(Step.Rival.RECLAIMER, List.of(steps));
  }

  /** Runs a step on a new thread. */
  public static Step onOtherThread(Step step) {
    return new Step.OnOtherThread(step);
  }

  /** Puts one key. */
  public static Edit put(Table table, String key, Edit.Value value) {
    return putMany(table, key, 1, value);
  }

  /** Puts {@code count} keys that begin with {@code key}. */
  public static Edit putMany(Table table, String key, int count, Edit.Value value) {
    return new Edit.Put(table, Hex.parse(key), count, value);
  }

  /** Deletes one key. */
  public static Edit delete(Table table, String key) {
    return deleteMany(table, key, 1);
  }

  /** Deletes the keys of {@link #putMany}, one by one. */
  public static Edit deleteMany(Table table, String key, int count) {
    return new Edit.Delete(table, Hex.parse(key), count);
  }

  /** Deletes a range. */
  public static Edit deleteRange(Table table, String from, String to) {
    return new Edit.DeleteRange(table, Hex.parse(from), Hex.parse(to));
  }

  /** A value of random bytes. */
  public static Edit.Value noise(int length, int seed) {
    return new Edit.Value(length, Bytes.EMPTY, seed);
  }

  /** A value that repeats a pattern. */
  public static Edit.Value filled(int length, String pattern) {
    return new Edit.Value(length, Hex.parse(pattern), 0);
  }
}
