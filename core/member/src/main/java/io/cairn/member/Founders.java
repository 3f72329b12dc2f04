// SPDX-License-Identifier: Apache-2.0
package io.cairn.member;

import io.cairn.spi.environment.Disk;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Determines the initial members of the cluster, once per start. */
@Singleton
final class Founders {
  private final MemberSettings settings;
  private final Naming naming;
  private final Disk disk;
  private @Nullable Bootstrap bootstrap;

  @Inject
  Founders(MemberSettings settings, Naming naming, Disk disk) {
    this.settings = settings;
    this.naming = naming;
    this.disk = disk;
  }

  /** Bootstraps a member that has no identity yet. Discovery may block. */
  Bootstrap discover() throws IOException {
    if (bootstrap == null) {
      Optional<InitialCluster> found = naming.discover();
      if (found.isPresent()) {
        found.get().write(disk);
      }
      bootstrap = new Bootstrap(found.orElse(settings.cluster()), naming);
    }
    return bootstrap;
  }

  /** Bootstraps a member that has had an identity, without repeating discovery. */
  Bootstrap known() throws IOException {
    if (bootstrap == null) {
      bootstrap = new Bootstrap(InitialCluster.read(disk, settings.cluster()), naming);
    }
    return bootstrap;
  }
}
