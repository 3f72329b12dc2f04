// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.consensus;

import io.cairn.conformancetests.report.Catalogue;
import io.cairn.conformancetests.report.Rule;
import java.util.List;

/** Lists the rules of the consensus contract, and notes what the suite does not test. */
final class ConsensusRules {
  static final String C1 = "C1";
  static final String C2 = "C2";
  static final String C3 = "C3";
  static final String C4 = "C4";
  static final String C5 = "C5";
  static final String C6 = "C6";
  static final String C7 = "C7";
  static final String C8 = "C8";
  static final String C9 = "C9";
  static final String C10 = "C10";
  static final String C11 = "C11";
  static final String C12 = "C12";
  static final String C13 = "C13";
  static final String C14 = "C14";
  static final String C15 = "C15";
  static final String C16 = "C16";

  /**
   * The rule ID under which runs with random faults are reported. Such a run can violate any of the
   * rules.
   */
  static final String ALL = "C1-C16";

  static final Catalogue CATALOGUE =
      new Catalogue(
          "consensus",
          List.of(
              Rule.must(
                      C1,
                      "an entry is applied only when it is committed and durable, in index order,"
                          + " without gaps or repetition, beginning after the applied point")
                  .withMistake(
                      "entries are applied before this member has synced them, or are "
                          + "applied again after a restart because the engine ignores the state "
                          + "machine's applied point")
                  .withUntested(
                      "whether an entry is durable on this member, and not only on a quorum"),
              Rule.must(C2, "all members apply the same entry at the same index")
                  .withMistake(
                      "a vote or an entry was acknowledged before it was synced, so"
                          + " that two leaders could commit at one index"),
              Rule.must(
                      C3,
                      "a proposal enters the log at most once, and is either returned on the"
                          + " proposing member or dropped, exactly once")
                  .withMistake(
                      "a forwarded proposal is sent again after a lost response, or a dropped"
                          + " proposal is still returned with its entry"),
              Rule.must(C4, "a proposal dropped for any reason but a timeout is never applied")
                  .withMistake(
                      "a proposal that may be in some member's log is dropped with a reason"
                          + " other than TIMED_OUT"),
              Rule.must(
                      C5,
                      "a proposal made while no leader is known waits until the request timeout")
                  .withMistake(
                      "without a leader proposals are dropped at once, or wait beyond"
                          + " the request timeout"),
              Rule.must(
                      C6,
                      "pending proposals are bounded by count and bytes; further ones are dropped")
                  .withMistake(
                      "the count or the byte total omits proposals that wait for a leader or for"
                          + " the log"),
              Rule.must(C7, "a read shows everything that was acknowledged before it was requested")
                  .withMistake(
                      "the leader serves reads from its own commit index without asking a"
                          + " majority, or before an entry of its term is committed")
                  .withUntested(
                      "leader leases, because all clocks in the kit run at the same rate"),
              Rule.must(
                      C8,
                      "membership changes take effect one at a time, when they are applied and"
                          + " the state machine accepts them")
                  .withMistake(
                      "a change takes effect when it is appended, or a second one is"
                          + " accepted while the first is not applied")
                  .withUntested("promotion, removal, and changes while members fail"),
              Rule.must(
                      C9,
                      "the state machine is called on a lane and never concurrently, also when"
                          + " the leader changes")
                  .withMistake(
                      "the state machine is called from the thread that proposed, or"
                          + " from two lanes, or gets no notice of the leader")
                  .withUntested("whether every call runs on the same lane"),
              Rule.must(C10, "the log is truncated only at or below the durable index")
                  .withMistake(
                      "the log is truncated up to the applied index instead of the state "
                          + "machine's durableIndex"),
              Rule.must(
                      C11,
                      "after a failed sync of the log the member exits and acknowledges nothing")
                  .withMistake(
                      "a failed sync is retried, although the content of the disk is "
                          + "unknown after it")
                  .withUntested("failed writes"),
              Rule.must(
                      C12,
                      "after stop has returned the state machine is not called, and pending"
                          + " proposals have been dropped")
                  .withMistake(
                      "stop does not wait for the apply lane, or leaves proposals pending"),
              Rule.must(
                      C13,
                      "a member whose next entry is truncated receives a snapshot: all parts,"
                          + " in order, each once")
                  .withMistake(
                      "an interrupted transfer starts over and repeats parts; it must "
                          + "continue at resumeFrom"),
              Rule.must(C14, "a snapshot contains the state after the entry at its applied point")
                  .withMistake(
                      "the snapshot is read while entries are applied, but reports the "
                          + "point at which it began"),
              Rule.must(
                      C15,
                      "a snapshot is installed only if it is newer than the applied state,"
                          + " and before later entries")
                  .withMistake(
                      "later entries are applied before the snapshot is installed, or an "
                          + "older snapshot replaces a newer one")
                  .withUntested(
                      "a crash after the log has recorded a snapshot but before the snapshot is"
                          + " installed"),
              Rule.must(
                      C16,
                      "a member that reports itself as leader after a read index was the leader"
                          + " when it requested the index")
                  .withMistake(
                      "reads are served before the status shows the term in which the index was"
                          + " found"),
              Rule.must(
                      ALL,
                      "all rules hold under random proposals, reads, crashes, power cuts,"
                          + " partitions and message loss")
                  .withMistake(
                      "something that must survive a crash is used or sent before it is "
                          + "synced; replay the test with the seed in its name")));

  private ConsensusRules() {}
}
