// SPDX-License-Identifier: Apache-2.0
package io.cairn.member;

import io.cairn.archive.archiver.ArchiveOptions;
import io.cairn.kernel.Kernel;
import io.cairn.kernel.access.AuthFacade;
import io.cairn.kernel.directory.MemberIdentity;
import io.cairn.kernel.options.KernelOptions;
import io.cairn.spi.memory.ClientMemory;
import io.cairn.spi.metrics.MetricSource;
import io.cairn.spi.plugin.HealthCheck;
import io.cairn.spi.store.AuthRequest;
import io.cairn.spi.store.Member;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The program that runs a member: a server, a test or the simulator. Its methods are called by the
 * steps of the start, unless they say otherwise.
 */
public interface MemberHost {
  /**
   * Returns the options of the kernel.
   *
   * @param joined the members of the cluster that this start has joined; otherwise empty
   */
  KernelOptions kernelOptions(MemberIdentity self, List<Member> joined);

  /** The continuous backup. The host closes its object store. */
  default Optional<ArchiveOptions> archive() {
    return Optional.empty();
  }

  /** Present if this member restores what a new cluster begins with. */
  default Optional<FirstState> firstState() {
    return Optional.empty();
  }

  /** The requests that give a new store its users. See {@link AuthFacade#initialize}. */
  default Optional<Supplier<List<AuthRequest>>> initialUsers() {
    return Optional.empty();
  }

  /** Whether the initial users may also close an open store that clients already use. */
  default boolean closesStoreInUse() {
    return true;
  }

  /** Whether this member has an issuer or a login plugin. See {@link AuthFacade#NEEDS_LOGINS}. */
  default boolean needsLogins() {
    return false;
  }

  /** The clients' memory, if the kernel shares the heap with it. */
  default Optional<ClientMemory> clientMemory() {
    return Optional.empty();
  }

  /** What this member tells the others about its plugins. */
  default AnnouncedPlugins plugins() {
    return new AnnouncedPlugins(List.of(), List.of(), Map.of(), Map.of());
  }

  /** Whether a plugin of this name runs. Any thread may call this after {@link #connected}. */
  default boolean runs(String plugin) {
    return false;
  }

  /** Publishes the metrics of a part. */
  default void publish(MetricSource source) {}

  /** Publishes a health check. Any thread may call this method. */
  default void addCheck(String name, HealthCheck check) {}

  /** Called when the state is recovered, before consensus starts. */
  default void opened(Kernel kernel) {}

  /** Called when the kernel runs and peers can reach it. */
  default void connected(Kernel kernel) {}

  /**
   * Called on a lane if peers prove after the start that the log is lost, or that another member
   * has taken over. The next start rejoins. If this method returns, the member stops.
   */
  default void restartToRejoin() {}
}
