// SPDX-License-Identifier: Apache-2.0
package io.cairn.virtualtime;

import io.cairn.spi.archive.ObjectStore;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.Bytes;
import java.io.IOException;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Predicate;

/** An in-memory object store into which a test can inject failures. */
@ThreadSafe
public final class VirtualObjectStore implements ObjectStore {
  /**
   * A hook that is called around each operation. It may advance time, or make the operation fail.
   */
  @FunctionalInterface
  public interface Faults {
    /**
     * Called before each operation, with {@code step} set to {@code put}, {@code get}, {@code list}
     * or {@code delete}. Also called with {@code stored} after a put has taken effect.
     */
    void at(String step, String name) throws IOException;
  }

  private final NavigableMap<String, Bytes> objects = new ConcurrentSkipListMap<>();

  // Written by the test, read by all callers.
  private volatile Faults faults = (_, _) -> {};

  /** Returns the live map from object name to content. Changing the map changes the store. */
  public NavigableMap<String, Bytes> objects() {
    return objects;
  }

  /** Installs a fault hook, replacing the previous one. */
  public void inject(Faults next) {
    faults = next;
  }

  /** Removes the fault hook. */
  public void heal() {
    inject((_, _) -> {});
  }

  @Override
  public void put(String name, Bytes content) throws IOException {
    faults.at("put", name);
    objects.put(name, Bytes.of(content.toByteArray()));
    faults.at("stored", name);
  }

  @Override
  public Optional<Bytes> get(String name) throws IOException {
    faults.at("get", name);
    return Optional.ofNullable(objects.get(name)).map(content -> Bytes.of(content.toByteArray()));
  }

  @Override
  public void list(String prefix, String after, Predicate<String> visitor) throws IOException {
    faults.at("list", prefix);
    for (String name :
        objects.tailMap(after.compareTo(prefix) > 0 ? after : prefix, false).keySet()) {
      if (!name.startsWith(prefix) || !visitor.test(name)) {
        return;
      }
    }
  }

  @Override
  public void delete(String name) throws IOException {
    faults.at("delete", name);
    objects.remove(name);
  }

  @Override
  public void close() {}
}
