// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.plugins;

import io.cairn.spi.plugin.Extension;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The extensions of one member. They are created on demand, so that they find each other whatever
 * their names are. Only the thread that starts the member may create them.
 *
 * <p>The types of an extension are unknown until it exists, so a look-up creates all extensions
 * that are not in progress. One of those may need an extension that is still waiting in its
 * look-up. If it fails for that reason, it is tried again after another extension has been created.
 */
public final class Extensions {
  /** A look-up by a plugin that was being created, with what it found. */
  private record Lookup(Installed plugin, Class<?> type, List<?> found) {}

  /** A failure to create an extension, with the number of plugins that were done at that time. */
  private record Failure(PluginException cause, int done) {}

  private final List<Installed> plugins;
  private final Function<Installed, Optional<Extension>> factory;
  private final Map<String, Optional<Extension>> done = new LinkedHashMap<>();
  private final List<Installed> inProgress = new ArrayList<>();
  private final List<Lookup> lookups = new ArrayList<>();
  private final Map<String, Failure> postponed = new TreeMap<>();

  /** Creates nothing yet. {@code factory} reports a failure as a {@link PluginException}. */
  public Extensions(List<Installed> plugins, Function<Installed, Optional<Extension>> factory) {
    this.plugins = plugins;
    this.factory = factory;
  }

  /** Returns the extensions of a type. Each comes after the extensions that it has found. */
  public <T> List<T> all(Class<T> type) {
    int before;
    do {
      before = done.size();
      for (Installed plugin : plugins) {
        if (isDue(plugin)) {
          create(plugin);
        }
      }
    } while (done.size() > before);
    List<T> found = created(type);
    if (inProgress.isEmpty()) {
      requireCompleteLookups();
    } else {
      lookups.add(new Lookup(inProgress.getLast(), type, found));
    }
    return found;
  }

  private boolean isDue(Installed plugin) {
    Failure failure = postponed.get(plugin.name());
    return !done.containsKey(plugin.name())
        && !inProgress.contains(plugin)
        && (failure == null || failure.done() < done.size());
  }

  private void create(Installed plugin) {
    postponed.remove(plugin.name());
    inProgress.add(plugin);
    try {
      done.put(plugin.name(), factory.apply(plugin));
    } catch (PluginException e) {
      boolean hasMissed =
          lookups.stream().anyMatch(each -> each.plugin().equals(plugin) && each.found().isEmpty());
      lookups.removeIf(each -> each.plugin().equals(plugin));
      boolean isOutermost = inProgress.size() == 1;
      if (!hasMissed || (isOutermost && postponed.isEmpty())) {
        throw e;
      }
      postponed.put(plugin.name(), new Failure(e, done.size()));
      if (isOutermost) {
        throw new PluginException(
            "the extensions %s need each other in a cycle, or need a plugin that is missing: %s"
                .formatted(
                    postponed.keySet(),
                    postponed.values().stream()
                        .map(each -> each.cause().getMessage())
                        .collect(Collectors.joining("; "))));
      }
    } finally {
      inProgress.removeLast();
    }
  }

  private <T> List<T> created(Class<T> type) {
    return done.values().stream()
        .flatMap(Optional::stream)
        .map(part -> as(type, part))
        .filter(type::isInstance)
        .map(type::cast)
        .toList();
  }

  /** A proxy lacks the types that only the plugin's own class loader knows. */
  private static Object as(Class<?> type, Extension part) {
    return type.isInstance(part) ? part : ContextSwitch.unwrap(part);
  }

  /** An extension that has overlooked another must not run as if that one were absent. */
  @SuppressWarnings("ReferenceEquality") // The parts of two plugins may be equal.
  private void requireCompleteLookups() {
    for (Lookup lookup : lookups) {
      done.forEach((name, part) -> {
        if (!name.equals(lookup.plugin().name())
            && part.map(each -> as(lookup.type(), each))
                .filter(each ->
                    lookup.type().isInstance(each)
                        && lookup.found().stream().noneMatch(found -> found == each))
                .isPresent()) {
          throw new PluginException(
              ("%s did not find the %s of '%s', which was itself looking for an extension; make it"
                      + " use PluginContext.get, or give it a name that sorts before '%s'")
                  .formatted(lookup.plugin(), lookup.type().getName(), name, name));
        }
      });
    }
    lookups.clear();
  }
}
