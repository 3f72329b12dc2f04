// SPDX-License-Identifier: Apache-2.0
package io.cairn.member;

import static io.cairn.spi.environment.EventLog.field;

import dagger.Module;
import dagger.Provides;
import io.cairn.kernel.Kernel;
import io.cairn.kernel.directory.EngineDirectories;
import io.cairn.kernel.directory.MemberIdentity;
import io.cairn.kernel.options.KernelOptions;
import io.cairn.kernel.repair.EngineRebuild;
import io.cairn.spi.consensus.Consensus;
import io.cairn.spi.environment.Disk;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.TimeSource;
import io.cairn.spi.network.MemberNetwork;
import io.cairn.spi.storage.StorageEngine;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.io.UncheckedIOException;

/** Provides the storage engines. */
@Module
interface StorageModule {
  @Provides
  @Singleton
  static EngineDirectories engines(
      Disk disk, StorageSource storage, Consensus consensus, MemberIdentity self) {
    EngineDirectories engines =
        new EngineDirectories(disk, storage.opener(), consensus::truncatedIndex);
    if (storage.isDurable()) {
      engines.keepIndexImage(self);
    }
    return engines;
  }

  /** Opens the engine in use. The kernel takes ownership of it. */
  @Provides
  static StorageEngine engine(
      EngineDirectories engines, Volume volume, TimeSource time, EventLog log) {
    long begun = time.nanos();
    try {
      StorageEngine engine = engines.open();
      log.info(
          "opened backend db",
          field("path", volume.path() + "/" + engines.current()),
          field("took", (time.nanos() - begun) / 1_000 + "µs"));
      return engine;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** A rebuild runs without a kernel. */
  @Provides
  static EngineRebuild.Parts rebuild(
      EngineDirectories engines,
      Consensus consensus,
      MemberNetwork network,
      Kernel.Environment environment,
      KernelOptions options) {
    return new EngineRebuild.Parts(
        engines,
        consensus,
        network,
        environment.scheduler(),
        options.clusterId(),
        options.memory().indexBytes());
  }
}
