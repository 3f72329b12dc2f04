// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution;

import dagger.Binds;
import dagger.BindsOptionalOf;
import dagger.Module;
import dagger.Provides;
import dagger.multibindings.Multibinds;
import io.cairn.server.plugins.Plugins;
import io.cairn.spi.auth.AccessControl;
import io.cairn.spi.auth.Authenticator;
import io.cairn.spi.consensus.Consensus;
import io.cairn.spi.consensus.ConsensusOptions;
import io.cairn.spi.consensus.StoppedMember;
import io.cairn.spi.memory.ClientMemory;
import io.cairn.spi.network.PeerNetwork;
import io.cairn.spi.plugin.Plugin;
import io.cairn.spi.plugin.PluginContext;
import io.cairn.spi.storage.StorageBackend;
import io.cairn.spi.tls.TlsProvider;
import io.cairn.spi.transport.Transport;
import java.util.Map;
import java.util.Set;

/**
 * <b>Deprecated:</b> implement {@link Distribution} instead. This module lets a program's own
 * Dagger component provide the {@link Server}, and bind parts without plugins.
 *
 * <p>It lacks the annotation, because programs that treat warnings as errors must still build.
 */
@Module(includes = {ServerModule.class, BoundParts.Binding.class})
public interface EnvironmentModule {
  /** The plugins contributed by the Dagger component's modules. */
  @Multibinds
  Set<Plugin> plugins();

  /** The plugins, if they were loaded before the component was created. */
  @BindsOptionalOf
  Plugins loaded();

  /** The options and services for plugins. */
  @Binds
  PluginContext context(MemberParts parts);

  /** Backends that Dagger modules bind directly, rather than through plugins. */
  @Multibinds
  Map<String, StorageBackend> backends();

  /** Transports that Dagger modules bind directly, rather than through plugins. */
  @Multibinds
  Map<String, Transport> transports();

  /** A consensus engine that a Dagger module binds directly, rather than through a plugin. */
  @BindsOptionalOf
  Consensus consensus();

  /** A peer network that a Dagger module binds directly, rather than through a plugin. */
  @BindsOptionalOf
  PeerNetwork network();

  /** A TLS provider that a Dagger module binds directly, rather than through a plugin. */
  @BindsOptionalOf
  TlsProvider tls();

  /** Access control that a Dagger module binds directly, rather than through a plugin. */
  @BindsOptionalOf
  AccessControl access();

  /** The authenticator that accompanies {@link #access}. */
  @BindsOptionalOf
  Authenticator authenticator();

  /**
   * An optional component that inspects the files of a stopped member. The files show whether the
   * rest of the cluster relies on that member. Without this component, the server assumes that the
   * member is needed.
   */
  @BindsOptionalOf
  StoppedMember stoppedMember();

  /** Lets a module that binds the gRPC transport itself share the member's memory limit. */
  @BindsOptionalOf
  ClientMemory optionalMemory();

  /** Provides the consensus options. The member's data directory must already be open. */
  @Provides
  static ConsensusOptions consensusOptions(MemberParts parts) {
    return parts.consensusOptions();
  }
}
