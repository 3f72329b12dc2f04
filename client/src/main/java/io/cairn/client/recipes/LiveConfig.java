// SPDX-License-Identifier: Apache-2.0
package io.cairn.client.recipes;

import io.cairn.client.CairnClient;
import io.cairn.client.Change;
import io.cairn.client.Keys;
import io.cairn.client.Mirror;
import io.cairn.spi.environment.ThreadSafe;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A typed configuration that follows the store, and keeps its last good value.
 *
 * <p>The parser sees only states that the store has had, so a transaction appears as a whole. If it
 * throws, the value stays, and {@link #problem} says why. The value also stays during an outage.
 * After a compaction, the configuration skips to the current state.
 */
@ThreadSafe
public final class LiveConfig<T> implements Supplier<T>, AutoCloseable {
  private static final System.Logger LOG = System.getLogger("io.cairn.client");

  private final String name;
  private final Parser<Map<String, String>, T> parser;
  private final Mirror mirror;

  // This monitor guards the next three fields, and keeps the calls of the listener in order.
  private final Object monitor = new Object();
  private final Map<String, String> settings = new TreeMap<>();
  private final List<Change> unfinished = new ArrayList<>();
  private Consumer<? super T> listener = ignored -> {};

  // Written under the monitor, or by the mirror's end. Any thread reads them.
  private volatile @Nullable T value;
  private volatile @Nullable Throwable problem;

  /** Turns stored text into a value. */
  @FunctionalInterface
  public interface Parser<S, T> {
    /** Returns the value, or throws if {@code source} is invalid. */
    T parse(S source) throws Exception;
  }

  private LiveConfig(
      CairnClient cairn, Keys keys, String name, Parser<Map<String, String>, T> parser) {
    this.name = name;
    this.parser = parser;
    this.mirror = cairn.mirror(keys, this::apply);
    synchronized (monitor) {
      if (value == null && problem == null) {
        parse(); // Without keys, the mirror reports nothing.
      }
    }
    if (value == null) {
      mirror.close();
      throw new IllegalStateException("the configuration '" + name + "' is invalid", problem);
    }
    var unused =
        mirror
            .ended()
            .exceptionally(failure -> {
              problem = Objects.requireNonNullElse(failure.getCause(), failure);
              return null;
            });
  }

  /**
   * Follows the keys that begin with {@code prefix}. The parser gets their values, by the rest of
   * their names.
   *
   * @throws IllegalStateException if the parser rejects the first state
   */
  public static <T> LiveConfig<T> ofPrefix(
      CairnClient cairn, String prefix, Parser<Map<String, String>, T> parser) {
    return new LiveConfig<>(cairn, Keys.prefix(prefix), prefix, parser);
  }

  /**
   * Follows one key, such as a JSON document. A missing key is invalid.
   *
   * @throws IllegalStateException if the first state is invalid
   */
  public static <T> LiveConfig<T> ofKey(CairnClient cairn, String key, Parser<String, T> parser) {
    return new LiveConfig<T>(
        cairn,
        Keys.key(key),
        key,
        settings -> {
          String text = settings.get("");
          if (text == null) {
            throw new NoSuchElementException("the key '" + key + "' is missing");
          }
          return parser.parse(text);
        });
  }

  /** The last good value. This does not contact the store. */
  @Override
  public T get() {
    return Objects.requireNonNull(value);
  }

  /** Why the newest state was rejected, or why the configuration has stopped following it. */
  public Optional<Throwable> problem() {
    return Optional.ofNullable(problem);
  }

  /**
   * Calls {@code next} with the current value, and then with each different one. It replaces an
   * earlier listener. Calls come one at a time, and an exception of a later call is logged.
   */
  public void onChange(Consumer<? super T> next) {
    synchronized (monitor) {
      listener = next;
      next.accept(get());
    }
  }

  /** Waits until all changes that were committed before this call have been parsed. */
  public void sync() {
    mirror.sync();
  }

  /** Stops following the store. The last value remains readable. */
  @Override
  public void close() {
    mirror.close();
  }

  private void apply(Change change) {
    synchronized (monitor) {
      unfinished.add(change);
      if (change.endsRevision()) {
        for (Change each : unfinished) {
          String key = each.key().substring(name.length());
          each.entry()
              .ifPresentOrElse(now -> settings.put(key, now.value()), () -> settings.remove(key));
        }
        unfinished.clear();
        parse();
      }
    }
  }

  private void parse() {
    T old = value;
    T parsed;
    try {
      Map<String, String> copy = Collections.unmodifiableMap(new TreeMap<>(settings));
      parsed = Objects.requireNonNull(parser.parse(copy), "the parser has returned null");
    } catch (Exception e) {
      problem = e;
      if (old != null) {
        // The exception's message may quote a secret.
        LOG.log(
            Level.WARNING,
            "the configuration '%s' keeps its last good value, because the new one is missing or invalid (%s)"
                .formatted(name, e.getClass().getName()));
      }
      return;
    }
    value = parsed;
    problem = null;
    if (!parsed.equals(old)) {
      try {
        listener.accept(parsed);
      } catch (RuntimeException e) {
        LOG.log(Level.WARNING, "the listener of the configuration '" + name + "' has failed", e);
      }
    }
  }
}
