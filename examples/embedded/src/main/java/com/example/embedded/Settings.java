// SPDX-License-Identifier: Apache-2.0
package com.example.embedded;

import io.cairn.client.CairnClient;
import io.cairn.client.Entry;
import io.cairn.client.Keys;
import io.cairn.client.Mirror;
import java.util.Optional;

/** Caches the settings under a key prefix, and keeps them up to date. */
final class Settings implements AutoCloseable {
  private final Mirror mirror;

  Settings(CairnClient cairn) {
    mirror = cairn.mirror(Keys.prefix("config/"));
  }

  Optional<String> get(String name) {
    return mirror.get("config/" + name).map(Entry::value);
  }

  @Override
  public void close() {
    mirror.close();
  }
}
