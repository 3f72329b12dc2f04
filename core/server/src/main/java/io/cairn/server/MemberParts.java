// SPDX-License-Identifier: Apache-2.0
package io.cairn.server;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.environment.SplitMixRng;
import io.cairn.environment.TypedText;
import io.cairn.server.config.ArchiveSettings;
import io.cairn.server.config.ClientOptions;
import io.cairn.server.config.ClusterOptions;
import io.cairn.server.config.Configuration;
import io.cairn.server.config.FeatureGates;
import io.cairn.server.config.MemberOptions;
import io.cairn.server.config.ServerConfig;
import io.cairn.server.plugins.BackendStack;
import io.cairn.server.plugins.Choice;
import io.cairn.server.plugins.DropIns;
import io.cairn.server.plugins.Extensions;
import io.cairn.server.plugins.Installed;
import io.cairn.server.plugins.PluginException;
import io.cairn.server.plugins.Plugins;
import io.cairn.server.process.MemoryPlan;
import io.cairn.server.requests.RequestPlugins;
import io.cairn.spi.archive.ArchivePlugin;
import io.cairn.spi.archive.ObjectStore;
import io.cairn.spi.auth.AccessControl;
import io.cairn.spi.auth.AccessPlugin;
import io.cairn.spi.auth.Authenticator;
import io.cairn.spi.auth.LoginPlugin;
import io.cairn.spi.auth.PasswordCheck;
import io.cairn.spi.consensus.Consensus;
import io.cairn.spi.consensus.ConsensusException;
import io.cairn.spi.consensus.ConsensusOptions;
import io.cairn.spi.consensus.ConsensusPlugin;
import io.cairn.spi.decorator.StorageDecorator;
import io.cairn.spi.environment.Disk;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.ProcessExit;
import io.cairn.spi.environment.Rng;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.environment.TimeSource;
import io.cairn.spi.interceptor.InterceptorPlugin;
import io.cairn.spi.memory.ClientMemory;
import io.cairn.spi.metrics.MetricRegistry;
import io.cairn.spi.network.MemberNetwork;
import io.cairn.spi.network.NetworkPlugin;
import io.cairn.spi.network.PeerNetwork;
import io.cairn.spi.plugin.ExtensionPlugin;
import io.cairn.spi.plugin.PluginContext;
import io.cairn.spi.plugin.PluginDescriptor.Kind;
import io.cairn.spi.plugin.PluginRegistry;
import io.cairn.spi.plugin.TlsPlugin;
import io.cairn.spi.route.MountedRoutes;
import io.cairn.spi.route.RoutePlugin;
import io.cairn.spi.storage.StorageBackend;
import io.cairn.spi.storage.StorageException;
import io.cairn.spi.tls.TlsProvider;
import io.cairn.spi.tracing.RequestTracer;
import io.cairn.spi.transport.Transport;
import io.cairn.spi.transport.TransportPlugin;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.ServiceConfigurationError;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Lazily creates a member's parts, such as its backend and transports, from plugins. Also publishes
 * the parts' metrics and health checks. Only the thread that starts the member may use this class.
 *
 * <p>Methods throw {@link PluginException} if a plugin is missing or fails.
 */
@Singleton
final class MemberParts implements PluginContext {

  private final ServerConfig config;
  private final SharedAccess sharedAccess = new SharedAccess();
  private final PluginRegistry registry;
  private final MetricRegistry metrics;
  private final List<Object> services;

  /** The types that are created on demand. Any other type is a service or an extension. */
  private final Map<Class<?>, Supplier<List<?>>> partsByType =
      Map.of(
          Rng.class, () -> List.of(SplitMixRng.unpredictable()), // Each part gets its own.
          TlsProvider.class, this::tlsProviders,
          PasswordCheck.class, () -> parts(Kind.LOGIN, LoginPlugin.class, LoginPlugin::create),
          AccessControl.class, () -> List.of(sharedAccess.readOnly(access().control())),
          Authenticator.class, () -> List.of(sharedAccess),
          PeerNetwork.class, () -> List.of(network()),
          MountedRoutes.class, () -> requestPlugins().routes(),
          Consensus.class, () -> List.of(consensus()));

  /** Maps each plugin kind to the objects that its plugins have created. */
  private final Map<Kind, List<?>> created = new EnumMap<>(Kind.class);

  /** The plugins that are creating their parts. Each waits for the next. */
  private final List<Installed> creating = new ArrayList<>();

  private @Nullable ConsensusOptions consensusOptions;
  private @Nullable Extensions extensions;
  private @Nullable BackendStack backendStack;

  private @Nullable RequestPlugins requestPlugins;

  @Inject
  MemberParts(
      ServerConfig config,
      PluginRegistry registry,
      MetricRegistry metrics,
      EventLog log,
      Scheduler scheduler,
      TimeSource time,
      Disk disk,
      ProcessExit exit,
      ClientMemory memory,
      RequestTracer tracer) {
    this.config = config;
    this.registry = registry;
    this.metrics = metrics;
    this.services = List.of(registry, metrics, log, scheduler, time, disk, exit, memory, tracer);
  }

  @Override
  public Configuration settings() {
    return config.values();
  }

  Plugins plugins() {
    return settings().plugins();
  }

  /**
   * Returns the plugin that the configuration selects for {@code choice}, or the default plugin.
   */
  Installed chosen(Choice choice) {
    return plugins().choose(choice, givenName(choice));
  }

  /** Returns the backend and the decorators that the configuration or the data directory names. */
  BackendStack backendStack() {
    if (backendStack == null) {
      String given = givenName(Choice.BACKEND);
      backendStack =
          given.isEmpty()
              ? BackendStack.ofDirectory(plugins(), get(Disk.class), config.dataDir())
              : BackendStack.of(plugins(), given);
    }
    return backendStack;
  }

  private String givenName(Choice choice) {
    return settings().isGiven(choice.option()) ? settings().text(choice.option()) : "";
  }

  @Override
  public long heapBytes() {
    return MemoryPlan.heapBytes(Runtime.getRuntime().maxMemory(), config.memoryBytes());
  }

  @Override
  public <T> List<T> all(Class<T> type) {
    Supplier<List<?>> source = partsByType.get(type);
    List<?> found =
        source != null
            ? source.get()
            : services.stream().anyMatch(type::isInstance) ? services : extensions().all(type);
    return found.stream().filter(type::isInstance).map(type::cast).toList();
  }

  private Extensions extensions() {
    if (extensions == null) {
      extensions =
          new Extensions(
              plugins().all(Kind.EXTENSION),
              each -> create(each, ExtensionPlugin.class, ExtensionPlugin::create));
    }
    return extensions;
  }

  private List<TlsProvider> tlsProviders() {
    return parts(Kind.TLS, TlsPlugin.class, (tls, context) -> Optional.of(tls.create(context)));
  }

  TlsProvider tls() {
    return find(TlsProvider.class).orElse(TlsProvider.NONE);
  }

  /**
   * Returns the access control components. Without an access plugin, every caller has all
   * permissions.
   */
  AccessPlugin.Parts access() {
    return parts(
            Kind.AUTH, AccessPlugin.class, (access, context) -> Optional.of(access.create(context)))
        .stream()
        .findFirst()
        .orElseGet(() -> new AccessPlugin.Parts(AccessControl.open(), Authenticator.ANONYMOUS));
  }

  SharedAccess sharedAccess() {
    return sharedAccess;
  }

  /** Describes the ways to log in that are configured besides the store's own users. */
  List<String> logins() {
    if (!all(PasswordCheck.class).isEmpty() && plugins().all(Kind.AUTH).isEmpty()) {
      throw new PluginException(
          "the login plugins %s need access control, which this distribution lacks"
              .formatted(plugins().all(Kind.LOGIN).stream().map(Installed::name).toList()));
    }
    return Stream.concat(
            settings().loginOptions().stream().map(option -> "--" + option),
            plugins().all(Kind.LOGIN).stream()
                .filter(each -> runs(each.name()))
                .map(each -> "the login plugin '" + each.name() + "'"))
        .toList();
  }

  /** The running plugins without which the store would accept what it has refused. */
  Policies policies() {
    var _ = requestPlugins();
    return new Policies(
        get(Disk.class),
        plugins().all().stream()
            .filter(each -> each.isPolicy() && runs(each.name()))
            .map(Installed::name)
            .sorted()
            .toList());
  }

  MemberNetwork network() {
    return parts(
            Kind.NETWORK,
            NetworkPlugin.class,
            (network, context) -> Optional.of(network.create(context, networkOptions())))
        .stream()
        .findFirst()
        .orElseThrow(() -> new PluginException("this distribution has no peer network"));
  }

  private NetworkPlugin.Options networkOptions() {
    List<String> advertised = config.get(ClusterOptions.PEER_URLS);
    return new NetworkPlugin.Options(
        advertised,
        config.get(FeatureGates.SET_MEMBER_LOCAL_ADDR) ? LocalAddress.of(advertised) : null,
        config.get(ClientOptions.TRANSPORT).requestBytesMax(),
        config.get(ClusterOptions.ELECTION_MILLIS),
        FileDescriptorBudget.ofThisProcess().peers());
  }

  private ConsensusOptions consensusOptions() {
    if (consensusOptions == null) {
      throw new IllegalStateException("the member's directory is not open");
    }
    return consensusOptions;
  }

  /** Creates the consensus engine, which plugins can look up afterwards. */
  Consensus consensus(ConsensusOptions options) {
    consensusOptions = options;
    return consensus();
  }

  private Consensus consensus() {
    return once(
            Kind.CONSENSUS,
            () ->
                create(
                        chosen(Choice.CONSENSUS),
                        ConsensusPlugin.class,
                        (engine, context) ->
                            Optional.of(engine.create(context, consensusOptions())))
                    .stream()
                    .toList())
        .getFirst();
  }

  /** Configures the storage backend and its decorators. Call this once. */
  StorageBackend backend() {
    BackendStack stack = backendStack();
    return stack.decorate(
        create(
                stack.backend(),
                StorageBackend.class,
                (each, context) -> Optional.of(each.configure(context)))
            .orElseThrow(),
        decorator ->
            create(
                    decorator,
                    StorageDecorator.class,
                    (each, context) -> Optional.of(each.configure(context)))
                .orElseThrow());
  }

  /** The interceptors and routes. */
  RequestPlugins requestPlugins() {
    if (requestPlugins == null) {
      RequestPlugins all = new RequestPlugins(scheduler(), time(), log());
      requestPlugins = all;
      for (Installed each : plugins().all(Kind.INTERCEPTOR)) {
        var _ =
            create(
                each,
                InterceptorPlugin.class,
                (plugin, context) -> plugin.create(context).map(part -> all.add(each, part)));
      }
      for (Installed each : plugins().all(Kind.ROUTE)) {
        var _ =
            create(
                each,
                RoutePlugin.class,
                (plugin, context) -> plugin.create(context).map(part -> all.add(each, part)));
      }
    }
    return requestPlugins;
  }

  /** Creates a transport. Call this once per transport. */
  Transport transport(Installed plugin) {
    return create(
            plugin,
            TransportPlugin.class,
            (transport, context) -> Optional.of(transport.create(context)))
        .orElseThrow();
  }

  /** Creates the object store of the archive. Call this once. */
  ObjectStore archive(ArchiveSettings archive) {
    return archive
        .findPlugin()
        .flatMap(plugin ->
            create(plugin, ArchivePlugin.class, (_, context) -> Optional.of(archive.open(context))))
        .orElseGet(() -> archive.open(this));
  }

  private <P, T> List<T> parts(
      Kind kind, Class<P> type, BiFunction<P, PluginContext, Optional<T>> creation) {
    return once(
        kind,
        () ->
            plugins().all(kind).stream()
                .flatMap(each -> create(each, type, creation).stream())
                .toList());
  }

  @SuppressWarnings("unchecked") // Each kind has one type of part.
  private <T> List<T> once(Kind kind, Supplier<List<T>> creation) {
    if (!created.containsKey(kind)) {
      requireNoCycle(kind);
      created.put(kind, creation.get());
    }
    return (List<T>) Objects.requireNonNull(created.get(kind));
  }

  /** An empty result would pass for a member without access control, or without TLS. */
  private void requireNoCycle(Kind kind) {
    List<Installed> cycle = creating.stream().dropWhile(each -> each.kind() != kind).toList();
    if (!cycle.isEmpty()) {
      throw new PluginException(
          "%s asks for the part of %s, which does not exist yet; the plugins %s wait for each other, so one of them must do without its look-up"
              .formatted(
                  cycle.getLast(), cycle.getFirst(), cycle.stream().map(Installed::name).toList()));
    }
  }

  private <P, T> Optional<T> create(
      Installed plugin, Class<P> type, BiFunction<P, PluginContext, Optional<T>> creation) {
    Optional<T> part;
    creating.add(plugin);
    try {
      part = creation.apply(type.cast(plugin.plugin()), this);
    } catch (PluginException | ConsensusException | StorageException e) {
      throw e;
    } catch (RuntimeException | LinkageError | ServiceConfigurationError e) {
      throw new PluginException(plugin + " cannot start", e);
    } finally {
      creating.removeLast();
    }
    if (part.isPresent()) {
      registry.add(plugin.entry());
      if (part.get() instanceof AccessPlugin.Parts(AccessControl control, Authenticator logins)) {
        Stream.of(control, logins)
            .distinct()
            .forEach(each -> plugin.publish(each, metrics, registry));
      } else {
        plugin.publish(part.get(), metrics, registry);
      }
    }
    return part;
  }

  /** The names in {@code --required-plugins}. */
  List<String> required() {
    return config.get(MemberOptions.REQUIRED_PLUGINS).stream()
        .map(String::strip)
        .filter(name -> !name.isEmpty())
        .toList();
  }

  /** Whether a plugin of this name has created its part. Any thread may call this method. */
  boolean runs(String name) {
    return registry.running().stream().anyMatch(each -> each.descriptor().name().equals(name));
  }

  /** Checks the required plugins before the data directory is touched. */
  void requireInstalled() {
    require(
        name -> plugins().all().stream().anyMatch(each -> each.name().equals(name)),
        "is not installed; check the plugins directory");
  }

  /** Checks the required plugins once all parts exist. */
  void requireRunning() {
    require(this::runs, "is not chosen or not enabled; check its options");
  }

  private void require(Predicate<String> isPresent, String otherwise) {
    for (String name : required()) {
      if (!isPresent.test(name)) {
        throw new PluginException(
            "the plugin '%s' of --required-plugins %s".formatted(TypedText.name(name), otherwise));
      }
    }
  }

  /** Logs the drop-in jars. */
  void logDropIns() {
    for (Installed plugin : plugins().all()) {
      if (plugin.isDropIn()) {
        log()
            .info(
                "loaded a plugin",
                field("name", plugin.name()),
                field("kind", plugin.kind().name()),
                field("jar", plugin.source()));
      }
    }
    plugins()
        .warnings()
        .forEach(problem ->
            log().warn("the plugin directory needs attention", field("problem", problem)));
    for (Path jar : plugins().libraries()) {
      log()
          .info(
              "this jar lists no plugin in META-INF/services and serves only as a library",
              field("jar", jar.toString()));
    }
  }

  /**
   * Logs the running plugins and the unused plugins. A plugin is unused if the configuration does
   * not select or enable it.
   */
  void logRunning() {
    List<PluginRegistry.Entry> running = registry.running();
    Map<Boolean, List<String>> names =
        plugins().all().stream()
            .filter(each -> !(each.plugin() instanceof DropIns))
            .collect(
                Collectors.partitioningBy(
                    each -> running.contains(each.entry()),
                    Collectors.mapping(Installed::name, Collectors.toList())));
    log()
        .info(
            "started plugins",
            field("running", String.valueOf(names.get(true))),
            field("not-chosen-or-not-enabled", String.valueOf(names.get(false))),
            field("distribution", registry.distribution()),
            field(
                "versions",
                running.stream()
                    .map(each -> (each.descriptor().name() + " " + each.version()).strip())
                    .toList()));
  }
}
