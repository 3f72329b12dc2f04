// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.plugin;

import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.environment.TimeSource;
import java.util.List;
import java.util.Optional;

/**
 * The options and services that a member offers to its plugins (P8).
 *
 * <p>Every member offers {@link EventLog}, {@link Scheduler}, {@link TimeSource}, {@code Rng},
 * {@code Disk}, {@code ProcessExit}, {@code ClientMemory}, {@code MetricRegistry}, {@code
 * RequestTracer} and {@link PluginRegistry}. It also offers the components that its plugins create:
 * {@code TlsProvider}, {@code PeerNetwork}, each {@code PasswordCheck} and each {@link Extension}.
 */
@ThreadSafe
public interface PluginContext {
  /** Creates a context with a fixed set of services, for tools and tests. */
  static PluginContext of(Settings settings, Object... services) {
    List<Object> offered = List.of(services);
    return new PluginContext() {
      @Override
      public Settings settings() {
        return settings;
      }

      @Override
      public <T> List<T> all(Class<T> type) {
        return offered.stream().filter(type::isInstance).map(type::cast).toList();
      }
    };
  }

  /** The values of all options. */
  Settings settings();

  /**
   * Returns all services of the given type. Call this only while the plugin is creating its
   * component.
   */
  <T> List<T> all(Class<T> type);

  /** Returns the service of the given type, if there is one. */
  default <T> Optional<T> find(Class<T> type) {
    return all(type).stream().findFirst();
  }

  /**
   * Returns the service of the given type.
   *
   * @throws IllegalStateException if there is none
   */
  default <T> T get(Class<T> type) {
    return find(type)
        .orElseThrow(
            () -> new IllegalStateException("this distribution has no " + type.getSimpleName()));
  }

  /** The heap size of the whole member. Components derive their cache limits from it. */
  default long heapBytes() {
    return Runtime.getRuntime().maxMemory();
  }

  /** The member's log. */
  default EventLog log() {
    return get(EventLog.class);
  }

  /** The member's lanes and timers. */
  default Scheduler scheduler() {
    return get(Scheduler.class);
  }

  /** The member's clock. */
  default TimeSource time() {
    return get(TimeSource.class);
  }
}
