// SPDX-License-Identifier: Apache-2.0
/**
 * The contracts between Cairn's kernel and its replaceable parts.
 *
 * <p>Every interface can be implemented from its documentation alone, with only the JDK. Start with
 * {@code io.cairn.spi.storage} to write a storage backend. Start with {@code io.cairn.spi.store} to
 * write a transport or to embed a store.
 */
@org.jspecify.annotations.NullMarked
module io.cairn.spi {
  requires transitive org.jspecify;

  exports io.cairn.spi.archive;
  exports io.cairn.spi.auth;
  exports io.cairn.spi.consensus;
  exports io.cairn.spi.decorator;
  exports io.cairn.spi.environment;
  exports io.cairn.spi.interceptor;
  exports io.cairn.spi.memory;
  exports io.cairn.spi.metrics;
  exports io.cairn.spi.network;
  exports io.cairn.spi.plugin;
  exports io.cairn.spi.route;
  exports io.cairn.spi.storage;
  exports io.cairn.spi.storage.files;
  exports io.cairn.spi.store;
  exports io.cairn.spi.tls;
  exports io.cairn.spi.tracing;
  exports io.cairn.spi.transport;
  exports io.cairn.spi.transport.sockets;

  uses io.cairn.spi.plugin.Plugin;
  uses io.cairn.spi.storage.StorageBackend;
}
