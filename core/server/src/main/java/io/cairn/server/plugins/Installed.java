// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.plugins;

import io.cairn.spi.archive.ArchivePlugin;
import io.cairn.spi.auth.AccessPlugin;
import io.cairn.spi.auth.LoginPlugin;
import io.cairn.spi.consensus.ConsensusPlugin;
import io.cairn.spi.decorator.StorageDecorator;
import io.cairn.spi.interceptor.InterceptorPlugin;
import io.cairn.spi.metrics.MetricRegistry;
import io.cairn.spi.metrics.MetricSource;
import io.cairn.spi.network.NetworkPlugin;
import io.cairn.spi.plugin.ExtensionPlugin;
import io.cairn.spi.plugin.HealthCheck;
import io.cairn.spi.plugin.Option;
import io.cairn.spi.plugin.Plugin;
import io.cairn.spi.plugin.PluginDescriptor;
import io.cairn.spi.plugin.PluginDescriptor.Kind;
import io.cairn.spi.plugin.PluginRegistry;
import io.cairn.spi.plugin.TlsPlugin;
import io.cairn.spi.route.RoutePlugin;
import io.cairn.spi.storage.StorageBackend;
import io.cairn.spi.transport.TransportPlugin;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A plugin that has passed its checks.
 *
 * @param source the plugin's jar, or the plugin's class if there is no jar
 * @param isDropIn whether an operator has added the plugin
 */
public record Installed(
    Plugin plugin,
    PluginDescriptor descriptor,
    List<Option> options,
    String source,
    boolean isDropIn) {
  private static final Map<Kind, Class<? extends Plugin>> INTERFACES =
      Map.ofEntries(
          Map.entry(Kind.STORAGE, StorageBackend.class),
          Map.entry(Kind.CONSENSUS, ConsensusPlugin.class),
          Map.entry(Kind.AUTH, AccessPlugin.class),
          Map.entry(Kind.TRANSPORT, TransportPlugin.class),
          Map.entry(Kind.LOGIN, LoginPlugin.class),
          Map.entry(Kind.TLS, TlsPlugin.class),
          Map.entry(Kind.NETWORK, NetworkPlugin.class),
          Map.entry(Kind.ARCHIVE, ArchivePlugin.class),
          Map.entry(Kind.EXTENSION, ExtensionPlugin.class),
          Map.entry(Kind.INTERCEPTOR, InterceptorPlugin.class),
          Map.entry(Kind.DECORATOR, StorageDecorator.class),
          Map.entry(Kind.ROUTE, RoutePlugin.class));

  /** Validates a plugin that is built into the distribution. */
  public static Installed builtIn(Plugin plugin) {
    Path jar = jarOf(plugin.getClass());
    return of(plugin, jar == null ? plugin.getClass().getName() : jar.toString(), false);
  }

  static Installed of(Plugin plugin, String source, boolean isDropIn) {
    PluginDescriptor descriptor;
    List<Option> options;
    try {
      descriptor = Objects.requireNonNull(plugin.descriptor(), "its descriptor is null");
      options = List.copyOf(plugin.options());
    } catch (RuntimeException | LinkageError e) {
      // A plugin compiled against another version of the SPI can fail here with any error.
      throw new PluginException(
          "the plugin '%s' in '%s' failed to return its descriptor"
              .formatted(ContextSwitch.unwrap(plugin).getClass().getName(), source),
          e);
    }
    Installed installed = new Installed(plugin, descriptor, options, source, isDropIn);
    if (descriptor.spiVersion() != PluginDescriptor.SPI_VERSION) {
      throw new PluginException(
          ("%s was built for version %d of the plugin interface, but this server has "
                  + "version %d; use a build for this server")
              .formatted(installed, descriptor.spiVersion(), PluginDescriptor.SPI_VERSION));
    }
    Class<? extends Plugin> required = INTERFACES.getOrDefault(descriptor.kind(), Plugin.class);
    if (!required.isInstance(plugin)) {
      throw new PluginException(
          "%s has the kind %s, but does not implement %s"
              .formatted(installed, descriptor.kind(), required.getName()));
    }
    return installed;
  }

  /**
   * Returns the jar that contains a class, or null. This method looks the class up as a resource,
   * because its {@code CodeSource} can be stale. For a class from the ahead-of-time cache, the
   * {@code CodeSource} says where the jar was at build time.
   */
  static @Nullable Path jarOf(Class<?> type) {
    String url =
        String.valueOf(type.getResource("/" + type.getName().replace('.', '/') + ".class"));
    return url.startsWith("jar:file:")
        ? Path.of(URI.create(url.substring("jar:".length(), url.indexOf("!/"))))
        : null;
  }

  /** The name by which options choose the plugin. */
  public String name() {
    return descriptor.name();
  }

  /** The plugin's own class. {@link #plugin} may be a proxy. */
  Class<?> type() {
    return ContextSwitch.unwrap(plugin).getClass();
  }

  /** Whether {@code given} is this plugin's name, or the artifact id of its jar. */
  boolean isCalled(String given) {
    return name().equals(given)
        || source.matches("(.*/)?" + Pattern.quote(given) + "-\\d[^/]*\\.jar");
  }

  /** Whether this is not one of the plugins that Cairn itself builds in. */
  public boolean isForeign() {
    return !plugin.getClass().getName().startsWith("io.cairn.");
  }

  /** Whether the plugin adds rules: as an interceptor, or in place of the usual access control. */
  public boolean isPolicy() {
    return kind() == Kind.INTERCEPTOR
        ? ((InterceptorPlugin) plugin).isPolicy()
        : kind() == Kind.AUTH && descriptor.offers(Plugin.REPLACES_BUILT_IN);
  }

  /** Publishes the metrics and the health of a part that this plugin has created (P9). */
  public void publish(Object part, MetricRegistry metrics, PluginRegistry registry) {
    if (part instanceof MetricSource source) {
      publishMetrics(source, metrics);
    }
    if (part instanceof HealthCheck check) {
      registry.addCheck(name(), check);
    }
  }

  /** Publishes the metrics of a part of this plugin, until they are removed from the registry. */
  public void publishMetrics(MetricSource part, MetricRegistry metrics) {
    metrics.add((MetricSource) ContextSwitch.unwrap(part), part, name());
  }

  /** The plugin's kind. */
  public Kind kind() {
    return descriptor.kind();
  }

  /**
   * Returns the plugin's description for operators. Directory paths are omitted, because clients
   * may also read the description.
   */
  public PluginRegistry.Entry entry() {
    return new PluginRegistry.Entry(
        descriptor,
        source.substring(source.lastIndexOf('/') + 1),
        Objects.requireNonNullElse(version(), ""));
  }

  private @Nullable String version() {
    Path jar = type().getPackageName().isEmpty() ? jarOf(type()) : null;
    if (jar == null) {
      return type().getPackage().getImplementationVersion();
    }
    // Java gives the unnamed package no version.
    try (JarFile file = new JarFile(jar.toFile())) {
      Manifest manifest = file.getManifest();
      return manifest == null
          ? null
          : manifest.getMainAttributes().getValue(Attributes.Name.IMPLEMENTATION_VERSION);
    } catch (IOException e) {
      throw new PluginException("cannot read the manifest of " + this, e);
    }
  }

  /** Names the plugin and its jar, for messages. */
  @Override
  public String toString() {
    return "the plugin '" + name() + "' in '" + source + "'";
  }
}
