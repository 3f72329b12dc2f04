// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.follow;

import io.cairn.operations.ToolException;
import io.cairn.spi.store.Alarm;
import io.cairn.spi.store.RangeResult;
import java.io.PrintStream;
import java.util.List;
import java.util.stream.Stream;

/** The checks that keep the command from writing to a cluster that is in use. */
record Pairing(Side source, Side target, Claim claim, Fence fence) {
  private static final int SAMPLE_KEYS = 16;

  /**
   * Refuses exchanged options, without writing anything. The revisions alone do not show the
   * direction: a copy whose leases have expired is ahead of an idle original.
   */
  void requireDirection(boolean targetIsCopy) throws ToolException, InterruptedException {
    if (source.clusterId() == target.clusterId()) {
      throw new ToolException(
          "--from and --to have the same cluster ID; name two clusters, or restore the target with"
              + " another --initial-cluster-token");
    }
    if (source.marks().contains(Claim.LEASE)) {
      throw new ToolException(
          "--from and --to seem to be swapped: the source is itself a copy that was not switched to. If clients do use it, run 'etcdctl lease revoke %x' on it"
              .formatted(Claim.LEASE));
    }
    // The claim is read first, because a switch raises its fence before it releases its claim.
    boolean isClaimed = claim.exists();
    for (Alarm alarm : source.alarms()) {
      if (Fence.handsOverTo(target, alarm)) {
        if (!isClaimed) {
          throw new ToolException(
              "a switch to this target has blocked the source. If it has printed 'Switched', it is"
                  + " already complete: stop the source and move the clients at once, because"
                  + " nothing renews the target's leases. Exchange --from and --to for the way"
                  + " back. Otherwise disarm the source's alarm, and switch again with "
                  + FollowCommand.TO_IS_COPY);
        }
        fence.adopt(alarm);
      } else if (alarm.kind() == Alarm.Kind.CORRUPT) {
        throw new ToolException(
            "the source has a CORRUPT alarm that no switch to this target has raised; resolve it"
                + " first");
      }
    }
    var _ = requireNotAhead();
    List<Alarm> targetAlarms = target.alarms();
    if (targetAlarms.contains(Fence.quarantining(target))) {
      throw Divergence.blocked();
    }
    for (Alarm alarm : targetAlarms) {
      if (!Fence.handsOverTo(source, alarm)) {
        throw new ToolException(
            "the target has a "
                + alarm.kind()
                + " alarm; resolve it, and run 'etcdctl alarm disarm' on the target");
      }
    }
    // A restore begins a new log, so a fresh copy has fewer entries than its original.
    if (!isClaimed
        && targetAlarms.isEmpty()
        && !targetIsCopy
        && target.status().raftIndex() >= source.status().raftIndex()) {
      throw new ToolException(
          "--from and --to may be swapped: the target's log is not shorter than the source's, as"
              + " that of a restored copy would be. If no client uses the target, add "
              + FollowCommand.TO_IS_COPY);
    }
  }

  /**
   * Compares the number of keys and a few of them. Hashes can only be compared after the target has
   * been compacted, which must not happen to an unrelated cluster.
   */
  void requireCopy(Side sourceMember, Side targetMember)
      throws ToolException, InterruptedException {
    long revision = requireNotAhead();
    if (source.isCompacted(revision)) {
      throw Divergence.compacted(revision);
    }
    RangeResult original = sourceMember.sample(revision, SAMPLE_KEYS);
    RangeResult copy = targetMember.sample(revision, SAMPLE_KEYS);
    if (original.count() != copy.count() || !original.kvs().equals(copy.kvs())) {
      throw Divergence.unequal("keys", revision);
    }
  }

  /**
   * Makes a former source writable for the way back. It would revoke an expired lease at once, and
   * so create a revision.
   */
  void liftTargetFence(boolean acceptsKnownUrls, PrintStream out)
      throws ToolException, InterruptedException {
    List<Alarm> fences =
        target.alarms().stream().filter(alarm -> Fence.handsOverTo(source, alarm)).toList();
    if (fences.isEmpty()) {
      return;
    }
    List<String> urls =
        target.members().stream().flatMap(member -> member.clientUrls().stream()).toList();
    List<String> known =
        Plan.findPrivate(
            source.members(),
            Stream.concat(urls.stream(), target.access().urls().stream()).toList());
    if (!known.isEmpty() && !acceptsKnownUrls) {
      throw new ToolException(
          "the target listens at %s, where the other cluster listened during the first move. Clients that refresh their member list may have learnt that, and would write to both clusters. Restart the target on ports that neither cluster has advertised. If no client can know these, add %s=%s"
              .formatted(String.join(", ", known), FollowCommand.ACCEPT, Finding.KNOWN_URLS));
    }
    if (target.describe(target.leases()).stream().anyMatch(lease -> lease.ttlSeconds() <= 0)) {
      throw new StepFailure(
          "leases have expired on the fenced target; restart all its members, which renews them");
    }
    out.printf(
        "Disarming the alarm with which a switch has blocked the target. No client may use its"
            + " URLs, %s.%n",
        String.join(", ", urls));
    target.disarm(fences);
    claim.take();
  }

  private long requireNotAhead() throws ToolException, InterruptedException {
    long revision = target.revision();
    long newest = source.revision();
    if (revision > newest) {
      throw Divergence.ahead(revision, newest);
    }
    return revision;
  }
}
