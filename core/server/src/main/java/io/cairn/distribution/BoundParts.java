// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution;

import dagger.Lazy;
import dagger.Module;
import dagger.Provides;
import io.cairn.server.config.Configuration;
import io.cairn.server.config.ServerConfig;
import io.cairn.server.plugins.DropIns;
import io.cairn.server.plugins.Installed;
import io.cairn.server.plugins.Plugins;
import io.cairn.spi.auth.AccessControl;
import io.cairn.spi.auth.AccessPlugin;
import io.cairn.spi.auth.Authenticator;
import io.cairn.spi.consensus.Consensus;
import io.cairn.spi.consensus.ConsensusOptions;
import io.cairn.spi.consensus.ConsensusPlugin;
import io.cairn.spi.consensus.StoppedMember;
import io.cairn.spi.network.PeerNetwork;
import io.cairn.spi.plugin.Option;
import io.cairn.spi.plugin.Plugin;
import io.cairn.spi.plugin.PluginContext;
import io.cairn.spi.plugin.PluginDescriptor;
import io.cairn.spi.plugin.PluginDescriptor.Kind;
import io.cairn.spi.plugin.TlsPlugin;
import io.cairn.spi.storage.StorageBackend;
import io.cairn.spi.tls.TlsProvider;
import io.cairn.spi.transport.Transport;
import io.cairn.spi.transport.TransportPlugin;
import jakarta.inject.Inject;
import jakarta.inject.Provider;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The adapter for the deprecated wiring, in which a program's component lists {@link
 * EnvironmentModule} and provides the server. It presents the parts that such a component binds as
 * plugins. A server that is built from a {@link Distribution} has no instance of this class.
 */
final class BoundParts {
  /** Gives the server the plugins of the component. */
  @Module
  interface Binding {
    @Provides
    static MemberParts.SettingsSource settings(
        ServerConfig config, Optional<Plugins> loaded, BoundParts bound) {
      Configuration values = config.values();
      return () ->
          loaded.isPresent()
              ? values
              : values.forPlugins(
                  bound.plugins(values.plugins()).withDropIns(values.path(DropIns.OPTION)));
    }
  }

  /** The binding name of the transport that serves the client URLs. */
  private static final String CLIENT_TRANSPORT = "grpc";

  private final Provider<Set<Plugin>> listed;
  private final Map<String, Provider<StorageBackend>> backends;
  private final Map<String, Provider<Transport>> transports;
  private final Optional<Lazy<Consensus>> consensus;
  private final Optional<StoppedMember> stoppedMember;
  private final Optional<Lazy<AccessControl>> access;
  private final Optional<Lazy<Authenticator>> authenticator;
  private final Optional<Lazy<TlsProvider>> tls;
  private final Optional<Lazy<PeerNetwork>> network;

  @Inject
  BoundParts(
      Provider<Set<Plugin>> listed,
      Map<String, Provider<StorageBackend>> backends,
      Map<String, Provider<Transport>> transports,
      Optional<Lazy<Consensus>> consensus,
      Optional<StoppedMember> stoppedMember,
      Optional<Lazy<AccessControl>> access,
      Optional<Lazy<Authenticator>> authenticator,
      Optional<Lazy<TlsProvider>> tls,
      Optional<Lazy<PeerNetwork>> network) {
    this.listed = listed;
    this.backends = backends;
    this.transports = transports;
    this.consensus = consensus;
    this.stoppedMember = stoppedMember;
    this.access = access;
    this.authenticator = authenticator;
    this.tls = tls;
    this.network = network;
  }

  /**
   * Creates an assembler for a distribution that builds the server with its own Dagger component.
   * The component's plugins are not known until the options have been read, so the assembler
   * accepts the options of all plugins on the class path.
   */
  static Assembler assembler(Main.Assembly assembly) {
    return new Assembler(
        _ -> Assembler.listed(() -> Set.copyOf(Plugins.find(Assembler.class.getClassLoader()))),
        assembly);
  }

  /** Returns {@code backends} and the other plugins on the class path. */
  static Plugins forTool(Map<String, Provider<StorageBackend>> backends) {
    List<Plugin> others =
        Plugins.find(BoundParts.class.getClassLoader()).stream()
            .filter(plugin -> !(plugin instanceof StorageBackend))
            .toList();
    return withBackends(Plugins.of(others), backends);
  }

  /**
   * Returns all plugins of the Dagger component. The component may also bind a part, such as a
   * backend, directly. Such a part is wrapped in a plugin and included, unless another plugin
   * already provides it.
   *
   * @param available the plugins on the class path
   */
  Plugins plugins(Plugins available) {
    // Remove duplicates, because several modules may list the same plugin.
    Map<String, Plugin> distinct = new TreeMap<>();
    listed
        .get()
        .forEach(plugin -> distinct.put(plugin.getClass() + " " + plugin.descriptor(), plugin));
    Plugins all = withBackends(Plugins.of(distinct.values()), backends);
    for (Map.Entry<String, Provider<Transport>> each : transports.entrySet()) {
      if (!all.has(Kind.TRANSPORT, each.getKey())) {
        all =
            all.with(
                Installed.builtIn(new BoundTransport(each.getKey(), each.getValue()))
                    .named(each.getKey()));
      }
    }
    if (all.all(Kind.CONSENSUS).isEmpty() && consensus.isPresent()) {
      all =
          all.with(
              Installed.builtIn(
                  new BoundConsensus(consensus.get(), stoppedMember.orElse(_ -> true))));
    }
    if (all.all(Kind.AUTH).isEmpty() && (access.isPresent() || authenticator.isPresent())) {
      all =
          all.with(
              Installed.builtIn(
                  new BoundAccess(access, authenticator, options(available, Kind.AUTH))));
    }
    if (all.all(Kind.TLS).isEmpty() && tls.isPresent()) {
      all = all.with(Installed.builtIn(new BoundTls(tls.get(), options(available, Kind.TLS))));
    }
    if (all.all(Kind.NETWORK).isEmpty() && network.isPresent()) {
      all = all.with(Installed.builtIn(new BoundNetwork(network.get())));
    }
    return all;
  }

  /** Adds a plugin for each backend, unless a plugin with the same name exists. */
  private static Plugins withBackends(
      Plugins plugins, Map<String, Provider<StorageBackend>> backends) {
    Plugins all = plugins;
    for (Map.Entry<String, Provider<StorageBackend>> each : backends.entrySet()) {
      if (!all.has(Kind.STORAGE, each.getKey())) {
        all = all.with(Installed.builtIn(each.getValue().get()).named(each.getKey()));
      }
    }
    return all;
  }

  /**
   * Whether the Dagger component provides this transport directly, without a plugin. Such a
   * transport chooses its own addresses.
   */
  static boolean isBound(Plugin plugin) {
    return plugin instanceof BoundTransport;
  }

  /** A bound part takes over the options of the plugin it replaces, whose classes it may use. */
  private static List<Option> options(Plugins available, Kind kind) {
    return available.all(kind).stream().flatMap(each -> each.options().stream()).toList();
  }

  static PluginDescriptor describe(Kind kind, String... capabilities) {
    return PluginDescriptor.of(
        "custom", kind, PluginDescriptor.SPI_VERSION, "bound by a Dagger module", capabilities);
  }

  private record BoundTransport(String name, Provider<Transport> part) implements TransportPlugin {
    @Override
    public PluginDescriptor descriptor() {
      return name.equals(CLIENT_TRANSPORT)
          ? describe(Kind.TRANSPORT, CLIENT_URLS)
          : describe(Kind.TRANSPORT);
    }

    @Override
    public Transport create(PluginContext context) {
      return part.get();
    }
  }

  private record BoundConsensus(Lazy<Consensus> part, StoppedMember stoppedMember)
      implements ConsensusPlugin {
    @Override
    public PluginDescriptor descriptor() {
      return describe(Kind.CONSENSUS);
    }

    @Override
    public Consensus create(PluginContext context, ConsensusOptions options) {
      return part.get();
    }
  }

  private record BoundAccess(
      Optional<Lazy<AccessControl>> control,
      Optional<Lazy<Authenticator>> authenticator,
      List<Option> options)
      implements AccessPlugin {
    @Override
    public PluginDescriptor descriptor() {
      return describe(Kind.AUTH);
    }

    @Override
    public Parts create(PluginContext context) {
      return new Parts(
          control.map(Lazy::get).orElseGet(AccessControl::open),
          authenticator.map(Lazy::get).orElse(Authenticator.ANONYMOUS));
    }
  }

  private record BoundTls(Lazy<TlsProvider> part, List<Option> options) implements TlsPlugin {
    @Override
    public PluginDescriptor descriptor() {
      return describe(Kind.TLS);
    }

    @Override
    public TlsProvider create(PluginContext context) {
      return part.get();
    }
  }
}
