// SPDX-License-Identifier: Apache-2.0
package io.cairn.member;

import dagger.Module;
import dagger.Provides;
import io.cairn.archive.archiver.Archiver;
import io.cairn.kernel.Kernel;
import java.util.Optional;

/** Provides the continuous backup. */
@Module
interface ArchiveModule {
  /** The archiver must exist before the kernel applies an entry. */
  @Provides
  static Optional<Archiver> archiver(MemberHost host, Kernel kernel) {
    Optional<Archiver> archiver =
        host.archive().map(options -> new Archiver(kernel.archiveSources(), options));
    archiver.ifPresent(created -> {
      host.publish(created.status());
      host.addCheck("archive", created.status());
    });
    return archiver;
  }
}
