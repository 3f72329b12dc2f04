// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.follow;

import static io.cairn.spi.store.Caller.LOCAL;

import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.TxnRequest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds what the source holds or accepts, and the target does not. It writes nothing. */
record Capacity(Members source, Members target) {
  private static final Pattern QUOTA =
      Pattern.compile("(?m)^etcd_server_quota_backend_bytes (-?[\\d.e+]+)$");
  private static final int OPERATIONS_DEFAULT = 128;

  /** Requests are measured in these steps. gRPC allows 512 KiB more than --max-request-bytes. */
  static final int STEP_BYTES = 128 << 10;

  static final int HEADER_BYTES = 100;
  static final int SLACK_STEPS = 4;
  static final int STEPS_DEFAULT = 16;

  /** No probe is larger than this multiple of the default limit. */
  private static final int FACTOR_MAX = 16;

  private interface Probe {
    boolean accepts(Side member, int size) throws InterruptedException;
  }

  List<Finding> compare(Census sources, Census targets) throws InterruptedException {
    List<Finding> findings = new ArrayList<>();
    Census.Serving first =
        sources.serving().stream()
            .findFirst()
            .orElseThrow(() -> new StepFailure("no member of the source responds"));
    Side original = source.at(first);
    findV2Keys(original, first.url()).ifPresent(findings::add);
    long quota = quota(original, first.url(), findings);

    for (Census.Serving serving : targets.serving()) {
      Side copy = target.at(serving);
      long own = quota(copy, serving.url(), findings);
      compareQuota(copy.name(), copy.status().dbSize(), own, quota).ifPresent(findings::add);
    }
    try {
      compareRequests(original, findings);
    } catch (StepFailure failure) {
      // A proxy or a policy may refuse the probes in its own way.
      findings.add(
          new Finding.Note(
              "it is unknown whether the target accepts requests as large as the source does (%s)"
                  .formatted(failure.getMessage())));
    }
    return findings;
  }

  /** A quota is 0 if it is unknown, and less if there is none. */
  static Optional<Finding> compareQuota(String name, long size, long own, long wanted) {
    if (own > 0 && size >= own) {
      return Optional.of(
          new Finding.Obstacle(
              "the %s has %d bytes, and a quota of %d; it needs a larger --quota-backend-bytes"
                  .formatted(name, size, own)));
    }
    return own > 0 && (own < wanted || wanted < 0)
        ? Optional.of(smaller(name, "--quota-backend-bytes", wanted))
        : Optional.empty();
  }

  List<Finding> findAlarms() throws InterruptedException {
    return target.cluster().alarms().stream()
        .<Finding>map(alarm ->
            new Finding.Obstacle("the target has a " + alarm.kind() + " alarm; resolve it first"))
        .distinct()
        .toList();
  }

  private void compareRequests(Side original, List<Finding> findings) throws InterruptedException {
    int operations = limit(original, OPERATIONS_DEFAULT, Capacity::acceptsOperations);
    int steps = limit(original, STEPS_DEFAULT, Capacity::acceptsSteps);
    for (Side copy : target.serving()) {
      if (!acceptsOperations(copy, operations)) {
        findings.add(smaller(copy.name(), "--max-txn-ops", operations));
      }
      if (!acceptsSteps(copy, steps)) {
        findings.add(
            smaller(copy.name(), "--max-request-bytes", (long) (steps - SLACK_STEPS) * STEP_BYTES));
      }
    }
  }

  static Finding smaller(String name, String option, long wanted) {
    return new Finding.Note(
        "the %s may refuse requests that the source accepts; it needs a larger %s, about %d"
            .formatted(name, option, wanted));
  }

  /** Backups, watches, hashes and alarms all leave out the second store of etcd 3.4 and 3.5. */
  private static Optional<Finding> findV2Keys(Side member, String url) throws InterruptedException {
    if (member.status().dbSizeQuota() != 0) {
      return Optional.empty(); // This field came with etcd 3.6, which has no v2 API.
    }
    try {
      String root = member.access().get(url, "/v2/keys/");
      if (root.contains("\"nodes\"")) {
        return Optional.of(
            new Finding.Risk(
                "the source has v2 keys, which are neither copied nor blocked",
                "Move their clients to the v3 API, and delete the keys",
                Finding.V2_KEYS));
      }
      return root.contains("\"node\"")
          ? Optional.of(
              new Finding.Note(
                  "the source serves the v2 API, which does not come along; it has no v2 keys"))
          : Optional.empty();
    } catch (IOException e) {
      return Optional.of(
          new Finding.Note(
              "it is unknown whether the source has v2 keys, which would stay behind (%s)"
                  .formatted(e.getMessage())));
    }
  }

  /**
   * Returns 0 if the quota is unknown, and less if there is none. Before etcd 3.6, only a metric
   * shows it.
   */
  private static long quota(Side member, String url, List<Finding> findings)
      throws InterruptedException {
    long shown = member.status().dbSizeQuota();
    if (shown != 0) {
      return shown;
    }
    String cause = "its metrics do not show it";
    try {
      Matcher metric = QUOTA.matcher(member.access().get(url, "/metrics"));
      if (metric.find()) {
        return (long) Double.parseDouble(metric.group(1));
      }
    } catch (IOException e) {
      cause = e.getMessage();
    }
    findings.add(
        new Finding.Note("the quota of the %s is unknown (%s)".formatted(member.name(), cause)));
    return 0;
  }

  /** Finds the largest size that is accepted. The {@code usual} limit takes only two probes. */
  private static int limit(Side member, int usual, Probe probe) throws InterruptedException {
    int accepted = 0;
    int refused = FACTOR_MAX * usual + 1;
    for (int size = usual;
        refused - accepted > 1;
        size = accepted == usual ? usual + 1 : Math.min(2 * size, (accepted + refused) / 2)) {
      if (probe.accepts(member, size)) {
        accepted = size;
      } else {
        refused = size;
      }
    }
    return accepted;
  }

  private static boolean acceptsOperations(Side member, int count) throws InterruptedException {
    // The branch is counted, but not executed.
    var reads = new TxnRequest(List.of(), List.of(), Collections.nCopies(count, Side.readAt(0)));
    return member.await(
        Side.unless(Reason.TooManyOperations.class, member.store().kv().txn(LOCAL, reads)));
  }

  private static boolean acceptsSteps(Side member, int steps) throws InterruptedException {
    // A read without a key is refused once it has arrived, so it is neither executed nor logged.
    var invalid =
        new KeyRange(
            Bytes.EMPTY, Bytes.of(new byte[Math.max(0, steps * STEP_BYTES - HEADER_BYTES)]));
    var arrival =
        Side.unless(
            Reason.KeyMissing.class, member.store().kv().range(LOCAL, RangeRequest.of(invalid)));
    return member.await(Side.unless(Reason.RequestTooLarge.class, arrival));
  }
}
