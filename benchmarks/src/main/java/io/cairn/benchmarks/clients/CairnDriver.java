// SPDX-License-Identifier: Apache-2.0
package io.cairn.benchmarks.clients;

import io.cairn.client.CairnClient;
import io.cairn.client.Keys;
import io.cairn.client.Op;
import java.util.concurrent.CompletableFuture;

/** Drives cairn-client. */
record CairnDriver(CairnClient cairn) implements Driver {
  static Driver connect(String url) {
    return new CairnDriver(CairnClient.connect(url));
  }

  @Override
  public CompletableFuture<?> putAsync(String key, String value) {
    return cairn.async().put(key, value);
  }

  @Override
  public CompletableFuture<?> getAsync(String key) {
    return cairn.async().get(key);
  }

  @Override
  public void put(String key, String value) {
    cairn.put(key, value);
  }

  @Override
  public void get(String key) {
    cairn.get(key);
  }

  @Override
  public long clear(String prefix) {
    return cairn.atomically(Op.delete(Keys.prefix(prefix))).revision();
  }

  @Override
  public Runnable watch(String prefix, long revision, Runnable onEvent) {
    return cairn.watch(Keys.prefix(prefix), revision, _ -> onEvent.run())::close;
  }

  @Override
  public void close() {
    cairn.close();
  }
}
