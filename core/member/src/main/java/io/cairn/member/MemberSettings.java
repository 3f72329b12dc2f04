// SPDX-License-Identifier: Apache-2.0
package io.cairn.member;

import java.util.List;

/** The options that decide how a member starts and repairs itself. */
public record MemberSettings(
    InitialCluster cluster, Log log, Start start, Upkeep upkeep, List<OtherDirectory> others) {
  public MemberSettings(InitialCluster cluster, Log log, Start start, Upkeep upkeep) {
    this(cluster, log, start, upkeep, List.of());
  }

  /**
   * A data directory that the operator may have meant. A setting that is ignored, is misspelled or
   * has a comment names it.
   *
   * @param setting names that setting and its fault, as the subject of a sentence
   */
  public record OtherDirectory(String setting, String path) {}

  /**
   * The timing and limits of consensus. {@link io.cairn.spi.consensus.ConsensusOptions} describes
   * them.
   */
  public record Log(
      int heartbeatMillis,
      int electionMillis,
      int requestTimeoutMillis,
      boolean preVote,
      boolean initialElectionTickAdvance,
      long waitingBytesMax,
      int waitingProposalsMax,
      long snapshotBytesPerSecondMax) {}

  /**
   * What the operator demands of this start.
   *
   * @param forceNew whether the member continues alone, or seeds a missing shared log
   * @param acceptsDataLoss whether a forced start may use data that is incomplete or damaged
   * @param comparesData whether the member compares its data with its peers' before it serves
   * @param learnerServesReads whether a learner serves reads instead of asking for promotion
   * @param requiresEmptyArchive whether an empty store may begin only while the archive has no data
   */
  public record Start(
      boolean forceNew,
      boolean acceptsDataLoss,
      boolean comparesData,
      boolean learnerServesReads,
      boolean requiresEmptyArchive) {
    public static final Start ORDINARY = new Start(false, false, false, false, true);
  }

  /**
   * What the member does without an operator.
   *
   * @param autoRepair whether it rebuilds a damaged engine
   * @param autoRejoin whether it obtains a new id when its log is lost
   * @param redirectsClients whether it sends its clients to other members while it cannot serve
   * @param scrubNanos the period in which it verifies its whole engine; 0 for never
   */
  public record Upkeep(
      boolean autoRepair, boolean autoRejoin, boolean redirectsClients, long scrubNanos) {
    public static final Upkeep NONE = new Upkeep(false, false, false, 0);
  }
}
