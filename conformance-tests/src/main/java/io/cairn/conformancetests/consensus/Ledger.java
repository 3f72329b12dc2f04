// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.consensus;

import io.cairn.spi.consensus.CommittedEntry;
import io.cairn.spi.consensus.ConfigurationChange;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Records all proposals, applied entries and rule violations. */
final class Ledger {
  /** A log entry, recorded when the first member applies it. */
  private record Entry(long term, String text) {}

  /** A violation of a rule, with a description. */
  private record Breach(String rule, String how) {}

  private static final int BREACHES_MAX = 1_000;

  private final List<Command> commands = new ArrayList<>();
  private final TreeMap<Long, Entry> history = new TreeMap<>();
  private final TreeMap<Long, ConfigurationChange> changes = new TreeMap<>();
  private final List<Breach> breaches = new ArrayList<>();
  private final List<Command> abandoned = new ArrayList<>();
  private long acknowledged;

  Command propose(long proposer, String text) {
    Command command = new Command(text, proposer);
    commands.add(command);
    return command;
  }

  void breach(String rule, String how) {
    if (breaches.size() < BREACHES_MAX) {
      breaches.add(new Breach(rule, how));
    }
  }

  /** The violations of one rule; empty if there are none. */
  List<String> breaches(String rule) {
    return breaches.stream().filter(breach -> breach.rule.equals(rule)).map(Breach::how).toList();
  }

  /** All violations, each prefixed with its rule. */
  List<String> breaches() {
    return breaches.stream().map(breach -> breach.rule + ": " + breach.how).toList();
  }

  /** Checks an entry that a member applies (C2, C3). */
  void applied(long member, CommittedEntry entry) {
    String text = Command.textOf(entry.payload());
    Entry known = history.putIfAbsent(entry.index(), new Entry(entry.term(), text));
    if (known != null && !known.equals(new Entry(entry.term(), text))) {
      breach(
          ConsensusRules.C2,
          "member %d applies '%s' of term %d at %d, another applied %s"
              .formatted(member, text, entry.term(), entry.index(), known));
    }
    switch (entry.proposal()) {
      case null -> {}
      case Command command -> cameBack(member, command, entry);
      default ->
          breach(
              ConsensusRules.C3,
              "'%s' was applied with a different proposal object: %s"
                  .formatted(text, entry.proposal()));
    }
  }

  /** Checks that a change reads the same on every member and in every replay (C2). */
  void changed(long index, ConfigurationChange change) {
    ConfigurationChange known = changes.putIfAbsent(index, change);
    if (known != null && !known.equals(change)) {
      breach(
          ConsensusRules.C2, "entry %d is applied as %s and as %s".formatted(index, known, change));
    }
  }

  /** The applied changes, in log order. */
  List<ConfigurationChange> changes() {
    return List.copyOf(changes.values());
  }

  private void cameBack(long member, Command command, CommittedEntry entry) {
    if (member != command.proposer() || !command.payload().equals(entry.payload())) {
      breach(
          ConsensusRules.C3,
          "%s was applied on member %d with '%s'"
              .formatted(command, member, Command.textOf(entry.payload())));
    }
    command.returned(entry.index());
    acknowledged = Math.max(acknowledged, entry.index());
  }

  /**
   * The highest index that was acknowledged to a client. A read that begins now must return at
   * least this index (C7).
   */
  long acknowledged() {
    return acknowledged;
  }

  /** Records that a member's process has exited. Its pending proposals will get no response. */
  void memberEnded(long member) {
    commands.stream()
        .filter(command -> command.proposer() == member && !command.hasResponse())
        .forEach(abandoned::add);
  }

  /**
   * Returns all applied payloads in log order. The empty entry at the start of each term is
   * omitted.
   */
  List<String> texts() {
    return history.values().stream().map(Entry::text).filter(text -> !text.isEmpty()).toList();
  }

  /** The payloads up to an index, in order. */
  List<String> textsUpTo(long index) {
    return history.headMap(index, true).values().stream()
        .map(Entry::text)
        .filter(text -> !text.isEmpty())
        .toList();
  }

  /** Commands that are in the history more than once. */
  List<String> repeated() {
    Set<String> seen = new HashSet<>();
    return texts().stream().filter(text -> !seen.add(text)).toList();
  }

  /**
   * Returns the commands that got no outcome or more than one. A missing outcome is allowed if the
   * proposer exited while the command was pending.
   */
  List<Command> withoutExactlyOneResponse() {
    return commands.stream()
        .filter(command -> command.responses() != 1)
        .filter(command -> command.hasResponse() || !abandoned.contains(command))
        .toList();
  }

  /** Commands that were applied although they had been reported as permanently dropped. */
  List<Command> appliedThoughDropped() {
    Set<String> texts = new HashSet<>(texts());
    return commands.stream()
        .filter(command -> command.isDroppedForGood() && texts.contains(command.text()))
        .toList();
  }

  /** Commands that were applied. */
  Stream<Command> appliedCommands() {
    return commands.stream().filter(Command::isApplied);
  }

  /** Whether every command has an outcome, except for commands whose proposer has exited. */
  boolean allHaveResponses() {
    return commands.stream()
        .allMatch(command -> command.hasResponse() || abandoned.contains(command));
  }
}
