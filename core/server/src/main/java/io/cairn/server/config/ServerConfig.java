// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.config;

import io.cairn.server.option.Setting;
import io.cairn.server.process.MemoryOptions;
import java.nio.file.Path;
import java.util.IdentityHashMap;
import java.util.Objects;
import java.util.Optional;

/** The server's validated configuration: the value of every {@link Setting}. */
public final class ServerConfig {

  private final Configuration values;
  private final IdentityHashMap<Setting<?>, Object> resolved;

  ServerConfig(Configuration values, IdentityHashMap<Setting<?>, Object> resolved) {
    this.values = values;
    this.resolved = resolved;
  }

  /** Returns the value of a setting, which was computed when the options were checked. */
  @SuppressWarnings("unchecked") // Each value comes from its own setting.
  public <T> T get(Setting<T> setting) {
    return (T) Objects.requireNonNull(resolved.get(setting), "OptionTable lacks the section");
  }

  /** The plugins, and the values of all options by name. */
  public Configuration values() {
    return values;
  }

  public String name() {
    return get(MemberOptions.NAME);
  }

  public Path dataDir() {
    return values.dataDirectory();
  }

  public Optional<Path> walDir() {
    return get(MemberOptions.WAL_DIR);
  }

  /** The total memory budget; 0 to derive it from the heap size. */
  public long memoryBytes() {
    return get(MemoryOptions.BUDGET);
  }

  public boolean syncs() {
    return !get(MemberOptions.NO_FSYNC);
  }
}
