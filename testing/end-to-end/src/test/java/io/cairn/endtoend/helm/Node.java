// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.helm;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** A part of a manifest. */
public record Node(Object value) {
  /** Returns the objects of a manifest, under keys such as {@code Secret/cairn-tls}. */
  public static Node objects(String manifest) {
    Map<String, Object> objects = new TreeMap<>();
    for (Object document : new Load(LoadSettings.builder().build()).loadAllFromString(manifest)) {
      if (document != null) {
        Node object = new Node(document);
        objects.put(object.text("kind") + "/" + object.text("metadata", "name"), document);
      }
    }
    return new Node(objects);
  }

  public Node at(String... path) {
    Object found = value;
    for (String name : path) {
      found = Objects.requireNonNull(((Map<?, ?>) found).get(name), name);
    }
    return new Node(found);
  }

  public boolean has(String name) {
    return ((Map<?, ?>) value).get(name) != null;
  }

  public List<String> keys() {
    return ((Map<?, ?>) value).keySet().stream().map(String::valueOf).toList();
  }

  public List<Node> list(String... path) {
    return ((List<?>) at(path).value).stream().map(Node::new).toList();
  }

  /** Returns the element of a list that has the given name. */
  Node named(String name) {
    return list().stream().filter(each -> each.text("name").equals(name)).findFirst().orElseThrow();
  }

  public String text(String... path) {
    return at(path).value.toString();
  }
}
