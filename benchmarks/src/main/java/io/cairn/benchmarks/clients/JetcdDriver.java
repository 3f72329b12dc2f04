// SPDX-License-Identifier: Apache-2.0
package io.cairn.benchmarks.clients;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.options.DeleteOption;
import io.etcd.jetcd.options.WatchOption;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;

/** Drives jetcd. */
record JetcdDriver(Client etcd) implements Driver {
  static Driver connect(String url) {
    return new JetcdDriver(Client.builder().endpoints(url).build());
  }

  @Override
  public CompletableFuture<?> putAsync(String key, String value) {
    return etcd.getKVClient().put(bytes(key), bytes(value));
  }

  @Override
  public CompletableFuture<?> getAsync(String key) {
    return etcd.getKVClient().get(bytes(key));
  }

  @Override
  public void put(String key, String value) {
    putAsync(key, value).join();
  }

  @Override
  public void get(String key) {
    getAsync(key).join();
  }

  @Override
  public long clear(String prefix) {
    return etcd.getKVClient()
        .delete(bytes(prefix), DeleteOption.builder().isPrefix(true).build())
        .join()
        .getHeader()
        .getRevision();
  }

  @Override
  public Runnable watch(String prefix, long revision, Runnable onEvent) {
    WatchOption options =
        WatchOption.builder().isPrefix(true).withRevision(revision).withPrevKV(true).build();
    return etcd.getWatchClient()
            .watch(
                bytes(prefix),
                options,
                response -> response.getEvents().forEach(_ -> onEvent.run()))
        ::close;
  }

  @Override
  public void close() {
    etcd.close();
  }

  private static ByteSequence bytes(String text) {
    return ByteSequence.from(text, StandardCharsets.UTF_8);
  }
}
