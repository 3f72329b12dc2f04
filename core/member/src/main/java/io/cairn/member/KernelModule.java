// SPDX-License-Identifier: Apache-2.0
package io.cairn.member;

import static io.cairn.spi.environment.EventLog.field;

import dagger.Module;
import dagger.Provides;
import io.cairn.kernel.Kernel;
import io.cairn.kernel.access.AuthFacade;
import io.cairn.kernel.cluster.FirstUse;
import io.cairn.kernel.cluster.Joiner;
import io.cairn.kernel.directory.EngineDirectories;
import io.cairn.kernel.options.KernelOptions;
import io.cairn.spi.auth.AccessPlugin;
import io.cairn.spi.consensus.Consensus;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.Rng;
import io.cairn.spi.environment.TimeSource;
import io.cairn.spi.network.MemberNetwork;
import io.cairn.spi.storage.StorageEngine;
import jakarta.inject.Singleton;
import java.util.ArrayList;
import java.util.List;

/** Provides the kernel, and shares its environment with the other parts. */
@Module
interface KernelModule {
  @Provides
  static TimeSource time(Kernel.Environment environment) {
    return environment.time();
  }

  @Provides
  static EventLog log(Kernel.Environment environment) {
    return environment.log();
  }

  /** The steps of the start and the join lane take turns in using this generator. */
  @Provides
  @Singleton
  static Rng rng(Kernel.Environment environment) {
    return environment.rng().split("member");
  }

  /** Inject this lazily, because it starts the join lane. */
  @Provides
  @Singleton
  static Joiner.Environment join(
      Kernel.Environment around,
      MemberNetwork network,
      Naming naming,
      Rng rng,
      MemberSettings settings) {
    return new Joiner.Environment(
        network,
        around.scheduler(),
        around.scheduler().lane("join"),
        around.time(),
        () -> naming.newId(rng),
        around.log(),
        settings.log().electionMillis());
  }

  @Provides
  static KernelOptions options(MemberHost host, DataDirectory home) {
    return host.kernelOptions(home.identity(), home.joinedMembers());
  }

  @Provides
  static Kernel.Policy policy(
      MemberSettings settings,
      Replication replication,
      AutoRepair repair,
      MemberHost host,
      DataDirectory home) {
    List<String> labels = new ArrayList<>(host.plugins().labels());
    host.initialUsers().ifPresent(_ -> labels.add(FirstUse.AWAITS_USERS));
    if (host.needsLogins()) {
      labels.add(AuthFacade.NEEDS_LOGINS);
    }
    return new Kernel.Policy(
        home.identity().incarnation(),
        replication.joinMode(),
        settings.start().learnerServesReads(),
        settings.upkeep().scrubNanos(),
        repair.callbacks(),
        host.clientMemory(),
        labels);
  }

  @Provides
  static Kernel.Parts parts(
      EngineDirectories engines,
      Consensus consensus,
      MemberNetwork network,
      AccessPlugin.Parts access,
      StorageEngine engine) {
    return new Kernel.Parts(
        engine, engines, consensus, network, access.control(), access.authenticator());
  }

  @Provides
  @Singleton
  static Kernel kernel(
      KernelOptions options,
      Kernel.Policy policy,
      Kernel.Environment environment,
      EventLog log,
      Kernel.Parts parts) {
    long begun = environment.time().nanos();
    Kernel kernel;
    try {
      kernel = Kernel.open(options, policy, parts, environment);
    } catch (RuntimeException e) {
      parts.engine().close();
      throw e;
    }
    log.info(
        "kvstore restored",
        field("current-rev", kernel.published().state().revision()),
        field("applied-index", kernel.published().state().appliedIndex()),
        field("took", (environment.time().nanos() - begun) / 1_000 + "µs"));
    return kernel;
  }
}
