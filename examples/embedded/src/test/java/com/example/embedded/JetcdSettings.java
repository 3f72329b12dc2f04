// SPDX-License-Identifier: Apache-2.0
package com.example.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.watch.WatchEvent;
import io.etcd.jetcd.watch.WatchResponse;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** {@link Settings} with jetcd. */
final class JetcdSettings implements AutoCloseable {
  private final Map<String, String> values = new ConcurrentHashMap<>();
  private final Watch.Watcher watcher;

  JetcdSettings(Client etcd) {
    ByteSequence prefix = ByteSequence.from("config/", UTF_8);
    var listing = etcd.getKVClient().get(prefix, GetOption.builder().isPrefix(true).build()).join();
    listing.getKvs().forEach(this::put);
    long next = listing.getHeader().getRevision() + 1;
    WatchOption options = WatchOption.builder().isPrefix(true).withRevision(next).build();
    watcher = etcd.getWatchClient().watch(prefix, options, this::apply);
  }

  private void apply(WatchResponse response) {
    for (WatchEvent event : response.getEvents()) {
      if (event.getEventType() == WatchEvent.EventType.DELETE) {
        values.remove(event.getKeyValue().getKey().toString(UTF_8));
      } else {
        put(event.getKeyValue());
      }
    }
  }

  private void put(KeyValue kv) {
    values.put(kv.getKey().toString(UTF_8), kv.getValue().toString(UTF_8));
  }

  Optional<String> get(String name) {
    return Optional.ofNullable(values.get("config/" + name));
  }

  @Override
  public void close() {
    watcher.close();
  }
}
