// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.config;

import io.cairn.distribution.config.ConfigException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Parse;
import org.snakeyaml.engine.v2.common.Anchor;
import org.snakeyaml.engine.v2.events.AliasEvent;
import org.snakeyaml.engine.v2.events.CollectionEndEvent;
import org.snakeyaml.engine.v2.events.CollectionStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.NodeEvent;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

/**
 * Checks the nesting depth and the expanded size of a YAML file before the file is converted to
 * objects. Both the YAML library and the code that reads those objects are recursive. Deep nesting
 * or a self-referencing alias would therefore overflow the stack.
 */
final class DocumentLimits {
  private static final int DEPTH_MAX = 20;

  /**
   * The maximum size of the document after alias expansion. The size is the number of characters
   * plus the number of YAML nodes. Only a file with aliases can reach this limit.
   */
  private static final long EXPANDED_SIZE_MAX = 4 << 20;

  /** A chain of aliases nests the objects more deeply than the text. */
  private static final int EXPANDED_DEPTH_MAX = 100;

  /** Each node takes a few hundred bytes of heap. The largest file of users has 80,000 nodes. */
  private static final int NODES_MAX = 100_000;

  private DocumentLimits() {}

  /**
   * A list or map that is still being parsed. {@code start} is the expanded size of everything that
   * precedes the list or map, and {@code deepest} the greatest depth of the earlier items of its
   * parent.
   */
  private record Open(Optional<Anchor> anchor, long start, int deepest) {}

  /** What an alias expands to. */
  private record Extent(long size, int depth) {}

  /**
   * Checks {@code text} against the limits. The check stops silently at the first syntax error,
   * because the caller detects and reports syntax errors.
   *
   * @throws ConfigException if the text has too many nodes, is nested too deeply, or its aliases
   *     expand too far
   */
  static void check(String text, LoadSettings settings, String file) {
    Deque<Open> open = new ArrayDeque<>();
    Map<Anchor, Extent> anchors = new HashMap<>();
    long size = 0;
    int nodes = 0;
    int deepest = 0;
    try {
      for (Event event : new Parse(settings).parseString(text)) {
        if (event instanceof CollectionStartEvent start) {
          open.push(new Open(start.getAnchor(), size++, deepest));
          deepest = 0;
          // A collection that contains an alias to itself would expand forever. So until the
          // collection has been parsed completely, pretend that it has the maximum size. Any alias
          // to it then exceeds the limit.
          start
              .getAnchor()
              .ifPresent(anchor -> anchors.put(anchor, new Extent(EXPANDED_SIZE_MAX, 0)));
        } else if (event instanceof CollectionEndEvent) {
          Open ended = open.pop();
          Extent own = new Extent(size - ended.start(), deepest + 1);
          deepest = Math.max(ended.deepest(), own.depth());
          ended.anchor().ifPresent(anchor -> anchors.put(anchor, own));
        } else if (event instanceof ScalarEvent scalar) {
          long own = 1L + scalar.getValue().length();
          scalar.getAnchor().ifPresent(anchor -> anchors.put(anchor, new Extent(own, 0)));
          size += own;
        } else if (event instanceof AliasEvent alias) {
          Extent named = anchors.getOrDefault(alias.getAlias(), new Extent(0, 0));
          size += named.size();
          deepest = Math.max(deepest, named.depth());
        }
        if (event instanceof NodeEvent && ++nodes > NODES_MAX) {
          throw refusal(file, event, "has more than " + NODES_MAX + " keys and values");
        }
        if (deepest > EXPANDED_DEPTH_MAX) {
          throw refusal(
              file,
              event,
              "has aliases that nest more than " + EXPANDED_DEPTH_MAX + " levels deep");
        }
        if (open.size() > DEPTH_MAX) {
          throw refusal(file, event, "is nested more than " + DEPTH_MAX + " levels deep");
        }
        if (size > EXPANDED_SIZE_MAX) {
          throw refusal(file, event, "has aliases that are recursive or expand to more than 4 MiB");
        }
      }
    } catch (YamlEngineException e) {
      // Leave syntax errors to the caller, which reports them only if they are in the first YAML
      // document. The text after an error needs no check, because it is never converted to objects.
    }
  }

  private static ConfigException refusal(String file, Event event, String what) {
    String line = event.getStartMark().map(mark -> " at line " + (mark.getLine() + 1)).orElse("");
    return ConfigException.invalid(file + " " + what + line);
  }
}
