// SPDX-License-Identifier: Apache-2.0
package io.cairn.member;

import dagger.BindsInstance;
import dagger.Component;
import io.cairn.kernel.Kernel;
import io.cairn.kernel.directory.Repairs;
import io.cairn.spi.auth.AccessPlugin;
import io.cairn.spi.consensus.Consensus;
import io.cairn.spi.network.MemberNetwork;
import jakarta.inject.Singleton;

/**
 * Assembles one run of a member. Parts cannot be started twice, so each start needs a new
 * component.
 */
@Singleton
@Component(
    modules = {
      ArchiveModule.class,
      ConsensusModule.class,
      DirectoryModule.class,
      KernelModule.class,
      StorageModule.class
    })
public interface MemberComponent {
  static Builder builder() {
    return DaggerMemberComponent.builder();
  }

  /** Returns the member without starting it. */
  MemberRun member();

  /** Returns the kernel, once the start has {@linkplain MemberHost#opened opened} it. */
  Kernel kernel();

  /** Returns the consensus engine of that kernel. */
  Consensus consensus();

  /** Collects what differs between hosts. Every value is required. */
  @Component.Builder
  interface Builder {
    @BindsInstance
    Builder settings(MemberSettings settings);

    /** Sets the environment. Its generator must differ from run to run, because it draws ids. */
    @BindsInstance
    Builder environment(Kernel.Environment environment);

    @BindsInstance
    Builder volume(Volume volume);

    /** Sets the record of repairs, which the member loads. */
    @BindsInstance
    Builder repairs(Repairs repairs);

    /** Sets the network. The host binds and stops it, and the member starts it. */
    @BindsInstance
    Builder network(MemberNetwork network);

    @BindsInstance
    Builder naming(Naming naming);

    @BindsInstance
    Builder storage(StorageSource storage);

    @BindsInstance
    Builder consensus(ConsensusSource consensus);

    @BindsInstance
    Builder access(AccessPlugin.Parts access);

    @BindsInstance
    Builder host(MemberHost host);

    MemberComponent build();
  }
}
