// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.consensus;

import io.cairn.conformancetests.metrics.MetricProbe;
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
  static final String C17 = "C17";

  /**
   * The rule ID under which runs with random faults are reported. Such a run can violate any of
   * these rules.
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
                  .withUntested(
                      "whether an entry is durable on this member, and not only on a quorum"),
              Rule.must(C2, "all members apply the same entry at the same index"),
              Rule.must(
                  C3,
                  "a proposal enters the log at most once, and is either returned on the"
                      + " proposing member or dropped, exactly once"),
              Rule.must(C4, "a proposal dropped for any reason but a timeout is never applied"),
              Rule.must(
                  C5, "a proposal made while no leader is known waits until the request timeout"),
              Rule.must(
                  C6, "pending proposals are bounded by count and bytes; further ones are dropped"),
              Rule.must(C7, "a read shows everything that was acknowledged before it was requested")
                  .withUntested(
                      "leader leases, because all clocks in the kit run at the same rate"),
              Rule.must(
                      C8,
                      "membership changes take effect one at a time, when they are applied and"
                          + " the state machine accepts them")
                  .withUntested("the removal of a voter, and changes while members fail"),
              Rule.must(
                      C9,
                      "the state machine is called on a lane and never concurrently, also when"
                          + " the leader changes")
                  .withUntested("whether every call runs on the same lane"),
              Rule.must(C10, "the log is truncated only at or below the durable index"),
              Rule.must(
                      C11,
                      "after a failed sync of the log the member exits and acknowledges nothing")
                  .withUntested("failed writes"),
              Rule.must(
                  C12,
                  "after stop has returned the state machine is not called, and pending"
                      + " proposals have been dropped"),
              Rule.must(
                  C13,
                  "a member whose next entry is truncated receives a snapshot: all parts,"
                      + " in order, each once"),
              Rule.must(C14, "a snapshot contains the state after the entry at its applied point"),
              Rule.must(
                      C15,
                      "a snapshot is installed only if it is newer than the applied state,"
                          + " and before later entries")
                  .withUntested(
                      "a crash after the log has recorded a snapshot but before the snapshot is"
                          + " installed"),
              Rule.must(
                  C16,
                  "a member that reports itself as leader after a read index was the leader"
                      + " when it requested the index"),
              Rule.must(
                  C17,
                  "if a majority vouches for a term, no later term has had a leader, and the"
                      + " leader's status shows every commit"),
              Rule.must(
                  ALL,
                  "all rules hold under random proposals, reads, crashes, power cuts,"
                      + " partitions and message loss"),
              MetricProbe.RULE));

  private ConsensusRules() {}
}
