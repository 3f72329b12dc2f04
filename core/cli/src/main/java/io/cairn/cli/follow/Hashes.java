// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.follow;

import static io.cairn.spi.environment.EventLog.field;
import static io.cairn.spi.store.Caller.LOCAL;

import io.cairn.operations.ToolException;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.store.MaintenanceService.KvHash;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** Compares the hashes of members' whole histories. */
final class Hashes {
  private static final Duration RECHECK_DELAY = Duration.ofSeconds(1);

  /** The histories were equal between these revisions. */
  record Equal(long compacted, long revision) {}

  private final Host host;
  private final Compactions compactions;
  private final EventLog log;
  private boolean differed;

  Hashes(Host host, Compactions compactions, EventLog log) {
    this.host = host;
    this.compactions = compactions;
    this.log = log;
  }

  /** Compares at the target's revision. Returns nothing while the compact revisions differ. */
  Optional<Equal> compare(List<Side> sources, List<Side> targets)
      throws ToolException, InterruptedException {
    if (!compactions.copy()) {
      return Optional.empty();
    }
    long compacted = compactions.ofTarget();
    long revision = targets.getFirst().revision();
    long newest = sources.getFirst().revision();
    if (revision > newest) {
      throw Divergence.foreignWrite(revision);
    }
    // etcd hashes its compact revision only when it is asked for the current one.
    long requested = revision == compacted ? 0 : revision;
    if (requested == 0 && newest > revision) {
      return Optional.empty();
    }
    long beganNanos = host.nanos();
    Map<Side, CompletionStage<KvHash>> started = new LinkedHashMap<>();
    for (Side member : targets) {
      started.put(member, start(member, requested));
    }
    Map<Long, List<String>> membersByHash = new LinkedHashMap<>();
    // The members of the source take turns, because each delays its writes meanwhile.
    for (Side member : Stream.concat(sources.stream(), targets.stream()).toList()) {
      KvHash hash =
          member.awaitScan(
              started.containsKey(member) ? started.get(member) : start(member, requested));
      member.requireOwn(hash.header());
      if (Math.max(Compactions.FIRST, hash.compactRevision()) != compacted
          || (requested == 0 && hash.header().revision() != revision)) {
        throw new StepFailure("a compaction has disturbed the comparison of hashes");
      }
      membersByHash
          .computeIfAbsent(Integer.toUnsignedLong(hash.hash()), _ -> new ArrayList<>())
          .add(member.name());
    }
    requireOne(membersByHash, revision);
    membersByHash.forEach((hash, members) ->
        log.info(
            "hashes are equal",
            field("revision", revision),
            field("hash", hash),
            field("took-ms", host.since(beganNanos).toMillis()),
            field("members", members)));
    return Optional.of(new Equal(compacted, revision));
  }

  private static CompletionStage<KvHash> start(Side member, long revision)
      throws InterruptedException {
    var _ = member.revision(); // The member has then applied all completed writes.
    return member.store().maintenance().hashKv(LOCAL, revision);
  }

  private void requireOne(Map<Long, List<String>> membersByHash, long revision)
      throws ToolException, InterruptedException {
    boolean isRecheck = differed;
    differed = membersByHash.size() > 1;
    if (differed && isRecheck) {
      throw Divergence.of(
          "the hashes differ at revision %d: %s. If members of one cluster disagree, repair it first. Otherwise a client has written to the target, or a lease has expired there"
              .formatted(revision, membersByHash));
    }
    if (differed) {
      // The hash of a store without keys covers the records that a compaction has yet to remove.
      host.sleep(RECHECK_DELAY);
      throw new StepFailure("the hashes differ at revision " + revision);
    }
  }
}
