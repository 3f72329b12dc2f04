// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.core;

import io.cairn.spi.store.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * The latest terms of a log, without gaps, oldest first. They show whether two logs have forked.
 *
 * <p>Raft takes entries with the same index and term for equal. That fails if an older copy of a
 * data directory has voted, because a term can then have two leaders. So a term is also known by
 * its first command, which holds the id of a request.
 */
public record TermHistory(List<Term> terms) {
  public static final TermHistory EMPTY = new TermHistory(List.of());
  public static final int TERMS_MAX = 32;

  /** In place of a command's index: the term has no command so far. */
  private static final long NONE = 0;

  /** In place of a command's index: the term may have begun before its first known entry. */
  private static final long UNKNOWN = -1;

  /**
   * One term.
   *
   * @param firstIndex the first known entry
   * @param commandIndex the first command
   * @param checksum the CRC-32C of that command
   */
  public record Term(long number, long firstIndex, long commandIndex, int checksum) {
    private boolean differsFrom(Term other) {
      return number == other.number
          && commandIndex != UNKNOWN
          && other.commandIndex != UNKNOWN
          && (firstIndex != other.firstIndex
              || (commandIndex != NONE && other.commandIndex != NONE && !equals(other)));
    }
  }

  /** Keeps the latest terms. */
  public TermHistory {
    terms = List.copyOf(terms.subList(Math.max(0, terms.size() - TERMS_MAX), terms.size()));
  }

  /** The history of a log that begins after a snapshot. */
  public static TermHistory after(long index, long term) {
    return index == 0 ? EMPTY : new TermHistory(List.of(new Term(term, index, UNKNOWN, 0)));
  }

  /** The term of the last entry, or 0. */
  public long lastTerm() {
    return terms.isEmpty() ? 0 : terms.getLast().number;
  }

  /** Whether {@link #with} would take note of the next entry. */
  public boolean notes(long term, EntryKind kind) {
    return term != lastTerm()
        || (kind == EntryKind.COMMAND && terms.getLast().commandIndex == NONE);
  }

  /** The history after {@code entry} has been appended. */
  public TermHistory with(Entry entry) {
    if (!notes(entry.term(), entry.kind())) {
      return this;
    }
    List<Term> next = new ArrayList<>(terms);
    if (entry.term() != lastTerm()) {
      boolean isFirst = !terms.isEmpty() || entry.kind() == EntryKind.NOOP;
      next.add(new Term(entry.term(), entry.index(), isFirst ? NONE : UNKNOWN, 0));
    }
    if (entry.kind() == EntryKind.COMMAND && next.getLast().commandIndex == NONE) {
      Bytes payload = entry.payload();
      CRC32C crc = new CRC32C();
      crc.update(payload.array(), payload.offset(), payload.length());
      next.add(
          new Term(
              entry.term(), next.removeLast().firstIndex, entry.index(), (int) crc.getValue()));
    }
    return new TermHistory(next);
  }

  /** The history after the entries from {@code index} on have been removed. */
  public TermHistory before(long index) {
    return new TermHistory(
        terms.stream()
            .filter(term -> term.firstIndex < index)
            .map(term ->
                term.commandIndex < index ? term : new Term(term.number, term.firstIndex, NONE, 0))
            .toList());
  }

  /** Adds what an earlier history of the same log knows of the entries that were compacted. */
  public TermHistory continuing(TermHistory earlier) {
    for (int i = 0; i < earlier.terms.size() && !terms.isEmpty(); i++) {
      Term then = earlier.terms.get(i);
      if (then.number == terms.getFirst().number) {
        Term shared = then.commandIndex > NONE ? then : terms.getFirst();
        // A later start of the shared term would assign its earlier entries to the term before.
        Term first = new Term(then.number, then.firstIndex, UNKNOWN, 0);
        return new TermHistory(
            Stream.of(
                    earlier.terms.subList(0, i),
                    List.of(shared.firstIndex <= then.firstIndex ? shared : first),
                    terms.subList(1, terms.size()))
                .flatMap(List::stream)
                .toList());
      }
    }
    return this;
  }

  /**
   * Whether a leader's log contradicts this one.
   *
   * @param commit the commit index of this log. The leader's term must not be older than the term
   *     in which it was reached
   */
  public boolean isContradictedBy(TermHistory leaders, long commit) {
    long own = termAt(commit);
    long other = leaders.termAt(commit);
    return (own != 0 && other != 0 && own != other)
        || terms.stream().anyMatch(term -> leaders.terms.stream().anyMatch(term::differsFrom));
  }

  /** The term of an entry, or 0 if it is too old. */
  private long termAt(long index) {
    return terms.reversed().stream()
        .filter(term -> term.firstIndex <= index)
        .mapToLong(Term::number)
        .findFirst()
        .orElse(0);
  }
}
