// SPDX-License-Identifier: Apache-2.0
package io.cairn.member;

import dagger.Module;
import dagger.Provides;
import io.cairn.kernel.directory.Marks;
import io.cairn.kernel.directory.MemberDirectory;
import io.cairn.kernel.directory.MemberIdentity;
import io.cairn.spi.environment.Disk;

/** Provides the files of the data directory. */
@Module
interface DirectoryModule {
  @Provides
  static Disk disk(Volume volume) {
    return volume.disk();
  }

  @Provides
  static MemberDirectory directory(Volume volume) {
    return new MemberDirectory(volume.disk(), volume.path());
  }

  @Provides
  static Marks marks(Volume volume) {
    return new Marks(volume.disk());
  }

  /** The directory must be open, so whatever depends on the identity is injected lazily. */
  @Provides
  static MemberIdentity identity(DataDirectory home) {
    return home.identity();
  }
}
