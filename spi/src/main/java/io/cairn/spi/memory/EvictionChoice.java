// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.memory;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Chooses the connections to close when clients exceed their memory limit.
 *
 * <p>Each connection has a weight: the more memory it holds, and the longer it holds that memory,
 * the heavier it is. Simply closing the heaviest connections would not work well. If the member's
 * process pauses, all pending requests grow older. One small, old request can then outweigh the
 * large, new buffers of a request flood. Yet closing the small request's connection frees almost
 * nothing. Small connections are therefore exempt, up to a total of 13/16 of the capacity. The
 * oldest are exempted first. All other connections are closed in order of decreasing weight.
 */
final class EvictionChoice {
  /** The state of an account at one moment. */
  record Candidate(MemoryAccount account, long reservedBytes, long weight, boolean isSmall) {}

  private EvictionChoice() {}

  /**
   * Chooses the accounts to evict, so that the remaining ones reserve at most {@code targetBytes}.
   */
  static List<MemoryAccount> of(List<Candidate> oldestFirst, long capacity, long targetBytes) {
    // Small connections are exempt from eviction until together they use 13/16 of the capacity.
    // That is above the limit for idle connections (12/16), but below the eviction target (14/16).
    long exemptBytesLeft = capacity / 16 * 13;
    long excess = -targetBytes;
    List<Candidate> exposed = new ArrayList<>();
    for (Candidate each : oldestFirst) {
      excess += each.reservedBytes;
      if (each.isSmall && each.reservedBytes <= exemptBytesLeft) {
        exemptBytesLeft -= each.reservedBytes;
      } else {
        exposed.add(each);
      }
    }
    // Ties are broken by evicting the newest account first: the list starts oldest first, the sort
    // is stable, and the loop runs in reverse.
    exposed.sort(Comparator.comparingLong(Candidate::weight));
    List<MemoryAccount> chosen = new ArrayList<>();
    for (Candidate heaviest : exposed.reversed()) {
      if (excess <= 0) {
        break;
      }
      excess -= heaviest.reservedBytes;
      chosen.add(heaviest.account);
    }
    return chosen;
  }
}
