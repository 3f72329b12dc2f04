// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.virtual;

import io.cairn.kernel.options.KernelOptions;
import java.util.List;

/** Options for a member in virtual time, with small caches. A test assigns those that it needs. */
public final class TestOptions {
  private static final KernelOptions DEFAULTS =
      KernelOptions.defaults(KernelWorld.CLUSTER, KernelWorld.MEMBER);

  public long memberId = DEFAULTS.memberId();
  public int maxRequestBytes = DEFAULTS.maxRequestBytes();
  public long quotaBytes = DEFAULTS.quotaBytes();
  public boolean strictReconfigCheck = true;
  public boolean leaseCheckpoints;
  public boolean corruptionAlarms;
  public KernelOptions.Comparisons comparisons = KernelOptions.Comparisons.DEFAULT;
  public KernelOptions.Memory memory = new KernelOptions.Memory(1 << 20, 1 << 20);
  public KernelOptions.Flush flush = DEFAULTS.flush();

  /** Options with which records leave memory early, in small commits, so reads reach the engine. */
  public static TestOptions flushingOften() {
    TestOptions options = new TestOptions();
    options.memory = new KernelOptions.Memory(0, 1 << 16);
    options.flush = new KernelOptions.Flush(7, 300, 100, 2_000, 1_500);
    return options;
  }

  public KernelOptions build() {
    return new KernelOptions(
        DEFAULTS.clusterId(),
        memberId,
        maxRequestBytes,
        DEFAULTS.maxTxnOps(),
        quotaBytes,
        DEFAULTS.electionMillis(),
        DEFAULTS.requestTimeoutMillis(),
        /* recoverOnLanes= */ false,
        DEFAULTS.watch(),
        new KernelOptions.Cluster(
            "m5",
            List.of("http://127.0.0.1:2379"),
            strictReconfigCheck,
            DEFAULTS.cluster().learnersMax(),
            leaseCheckpoints,
            corruptionAlarms,
            List.of(),
            comparisons,
            0),
        DEFAULTS.retention(),
        memory,
        flush);
  }
}
