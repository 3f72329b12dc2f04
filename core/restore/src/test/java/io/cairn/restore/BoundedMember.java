// SPDX-License-Identifier: Apache-2.0
package io.cairn.restore;

import io.cairn.environment.SplitMixRng;
import io.cairn.internal.Probe;
import io.cairn.kernel.Kernel;
import io.cairn.kernel.options.KernelOptions;
import io.cairn.kernel.options.SpareMemory;
import io.cairn.kernel.virtual.InlineConsensus;
import io.cairn.kernel.virtual.KernelWorld;
import io.cairn.kernel.virtual.LocalNetwork;
import io.cairn.kernel.virtual.MemoryEngines;
import io.cairn.kernel.virtual.TestOptions;
import io.cairn.spi.auth.AccessControl;
import io.cairn.spi.auth.Identity;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.CompactRequest;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.tracing.RequestTracer;
import io.cairn.virtualtime.VirtualLog;
import io.cairn.virtualtime.VirtualTime;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A sole member in virtual time, with a quota and a real engine. */
final class BoundedMember implements AutoCloseable {
  final VirtualTime time = new VirtualTime();
  final Kernel kernel;

  BoundedMember(StorageEngine engine, long quotaBytes) {
    TestOptions options = new TestOptions();
    options.quotaBytes = quotaBytes;
    kernel =
        Kernel.open(
            options.build(),
            Kernel.Policy.NONE,
            new Kernel.Parts(
                engine,
                new MemoryEngines(),
                new InlineConsensus(options.memberId, List.of()),
                new LocalNetwork().join(options.memberId, "http://127.0.0.1:2380"),
                AccessControl.open(),
                (_, _) -> CompletableFuture.completedFuture(Identity.ANONYMOUS)),
            new Kernel.Environment(
                time,
                time,
                new SplitMixRng(1),
                new VirtualLog(_ -> {}),
                Probe.NONE,
                RequestTracer.OFF,
                KernelOptions.Warnings.NONE,
                time,
                SpareMemory.NONE));
    var _ = kernel.start();
    time.run();
  }

  /** Throws if the put is refused. */
  void put(String key, byte[] value) {
    done(kernel.kv().put(Caller.LOCAL, PutRequest.of(Bytes.utf8(key), Bytes.of(value))));
  }

  /** Discards the history, and lets a minute pass. */
  void compact() {
    done(kernel.kv().compact(Caller.LOCAL, new CompactRequest(revision(), false)));
    time.passMillis(60_000);
  }

  long revision() {
    return kernel.published().state().revision();
  }

  <R> R done(CompletionStage<R> stage) {
    return KernelWorld.done(time, stage);
  }

  @Override
  public void close() {
    kernel.stop();
    time.run();
    kernel.close();
  }
}
