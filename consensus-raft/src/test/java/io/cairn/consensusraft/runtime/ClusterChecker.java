// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.runtime;

import io.cairn.consensusraft.runtime.TestMachine.Command;
import io.cairn.spi.consensus.AppliedPoint;
import io.cairn.spi.consensus.DropReason;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;

/** Checks all members, and the responses to their clients, for violations of the rules C1 to C7. */
final class ClusterChecker {
  private record Applied(long term, String text) {}

  private final TreeMap<Long, Applied> history = new TreeMap<>();
  private final List<Command> commands = new ArrayList<>();
  private final Set<String> acknowledged = new HashSet<>();
  private long acknowledgedIndex;

  /** Records that a member has applied an entry. */
  void applied(long member, long index, long term, String text) {
    Applied known = history.putIfAbsent(index, new Applied(term, text));
    if (known != null && !known.equals(new Applied(term, text))) {
      throw new AssertionError(
          "C2: member "
              + member
              + " applies "
              + term
              + "/"
              + text
              + " at "
              + index
              + ", another one "
              + known);
    }
  }

  /** Records that a client has proposed a command. */
  Command proposed(Command command) {
    commands.add(command);
    return command;
  }

  /** Records that a proposal was applied and acknowledged. */
  void acknowledged(Command command) {
    Applied entry = history.get(command.appliedAt);
    if (entry == null || !entry.text.endsWith(command.text)) {
      throw new AssertionError(
          "C3: " + command.text + " comes back with " + entry + " at " + command.appliedAt);
    }
    if (!acknowledged.add(command.text)) {
      throw new AssertionError("C3: " + command.text + " comes back twice");
    }
    acknowledgedIndex = Math.max(acknowledgedIndex, command.appliedAt);
  }

  /** The minimum index that a read starting now must observe (C7). */
  long acknowledgedIndex() {
    return acknowledgedIndex;
  }

  /** The number of acknowledged proposals. */
  int acknowledgedCount() {
    return acknowledged.size();
  }

  /** The number of proposals dropped for a reason. */
  long droppedCount(DropReason reason) {
    return commands.stream().filter(command -> command.dropped == reason).count();
  }

  /** Checks a snapshot that a member has received (C14). */
  void received(AppliedPoint point, List<String> texts) {
    List<String> expected =
        history.headMap(point.index(), true).values().stream()
            .map(Applied::text)
            .filter(text -> !text.isEmpty())
            .toList();
    if (!texts.equals(expected)) {
      throw new AssertionError("C14: a state at " + point + " with " + texts.size() + " texts");
    }
  }

  /** Checks at the end that every client got a response, and a correct one (C3, C4). */
  void checkEnd() {
    List<String> texts = history.values().stream().map(Applied::text).toList();
    Set<String> seen = new HashSet<>();
    for (String text : texts) {
      if (!text.isEmpty() && !seen.add(text) && text.startsWith("c")) {
        throw new AssertionError("C3: " + text + " was applied twice");
      }
    }
    for (Command command : commands) {
      if (command.dropped != null
          && command.dropped != DropReason.TIMED_OUT
          && seen.contains(command.text)) {
        throw new AssertionError(
            "C4: " + command.text + " was applied, though dropped as " + command.dropped);
      }
    }
  }

  /** The commands of running processes that never got a response. */
  List<Command> untold(Set<Command> ofTheDead) {
    return commands.stream()
        .filter(c -> c.dropped == null && c.appliedAt == 0 && !ofTheDead.contains(c))
        .toList();
  }
}
