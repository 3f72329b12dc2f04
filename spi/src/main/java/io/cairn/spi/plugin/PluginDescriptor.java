// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.plugin;

import java.util.List;

/**
 * Describes a plugin (P1-P5).
 *
 * @param name its name in the configuration
 * @param kind the interface that it implements
 * @param spiVersion the {@link #SPI_VERSION} that it was compiled against
 * @param summary one line for operators
 * @param capabilities the names of the optional features that it offers, sorted
 */
public record PluginDescriptor(
    String name, Kind kind, int spiVersion, String summary, List<String> capabilities) {

  /**
   * The version of the SPI. It is raised when a contract changes in a way that requires changes to
   * plugins.
   */
  public static final int SPI_VERSION = 1;

  /** The interfaces that plugins implement. */
  public enum Kind {
    /** {@code io.cairn.spi.storage.StorageBackend}. */
    STORAGE,
    /** {@code io.cairn.spi.consensus.ConsensusPlugin}. */
    CONSENSUS,
    /** {@code io.cairn.spi.auth.AccessPlugin}. */
    AUTH,
    /** {@code io.cairn.spi.transport.TransportPlugin}. */
    TRANSPORT,
    /** {@code io.cairn.spi.auth.LoginPlugin}. */
    LOGIN,
    /** {@link TlsPlugin}. */
    TLS,
    /** {@code io.cairn.spi.network.NetworkPlugin}. */
    NETWORK,
    /** {@code io.cairn.spi.archive.ArchivePlugin}. */
    ARCHIVE,
    /** {@link ExtensionPlugin}. */
    EXTENSION,
    /** {@code io.cairn.spi.interceptor.InterceptorPlugin}. */
    INTERCEPTOR,
    /** {@code io.cairn.spi.decorator.StorageDecorator}. */
    DECORATOR,
    /** {@code io.cairn.spi.route.RoutePlugin}. */
    ROUTE
  }

  /** Validates the name and sorts the capabilities. */
  public PluginDescriptor {
    if (!name.matches("[a-z0-9-]+")) {
      throw new IllegalArgumentException(
          "a plugin's name must consist of lower-case letters, digits and hyphens, not '"
              + name
              + "'");
    }
    capabilities = capabilities.stream().sorted().toList();
  }

  /** Describes a plugin. Pass {@link #SPI_VERSION} as {@code spiVersion} (P2). */
  public static PluginDescriptor of(
      String name, Kind kind, int spiVersion, String summary, String... capabilities) {
    return new PluginDescriptor(name, kind, spiVersion, summary, List.of(capabilities));
  }

  /** Whether the plugin offers {@code capability}. */
  public boolean offers(String capability) {
    return capabilities.contains(capability);
  }
}
