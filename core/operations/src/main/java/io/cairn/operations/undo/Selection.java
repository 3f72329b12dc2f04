// SPDX-License-Identifier: Apache-2.0
package io.cairn.operations.undo;

import io.cairn.spi.store.Bytes;
import java.util.regex.Pattern;

/** The keys that an undo is about. An empty {@code namespace} selects all. */
public record Selection(Bytes prefix, Pattern pattern, String namespace) {
  private static final Bytes REGISTRY = Bytes.utf8("/registry/");

  public boolean contains(Bytes key) {
    return key.startsWith(prefix)
        && pattern.matcher(key.toUtf8()).find()
        && (namespace.isEmpty() || namespaceOf(key).equals(namespace));
  }

  public boolean isWholePrefix() {
    return pattern.pattern().isEmpty() && namespace.isEmpty();
  }

  /** Whether a selected key holds the selected namespace itself. */
  public boolean isNamespace(Bytes key) {
    return !namespace.isEmpty() && holdsNamespace(key);
  }

  /** Whether a selected key holds a namespace, although none is selected with its objects. */
  boolean isBareNamespace(Bytes key) {
    return namespace.isEmpty() && holdsNamespace(key);
  }

  /** Returns the first folder below the prefix that holds a selected key, or else the prefix. */
  Bytes folderOf(Bytes key) {
    for (int i = prefix.length() + 1; i < key.length(); i++) {
      if (key.byteAt(i) == '/') {
        return key.slice(0, i + 1);
      }
    }
    return prefix;
  }

  /** Whether any key holds a namespace within the prefix. */
  boolean holdsNamespace(Bytes key) {
    return key.startsWith(prefix) && Kubernetes.isNamespace(path(key));
  }

  /** Takes a key with the prefix. The result is empty if it has no namespace. */
  String namespaceOf(Bytes key) {
    return Kubernetes.namespaceOf(path(key));
  }

  /** Removes the API server's prefix, which is the given one or else Kubernetes' default. */
  private String path(Bytes key) {
    String given = key.slice(prefix.length(), key.length()).toUtf8();
    return key.startsWith(REGISTRY)
            && (REGISTRY.startsWith(prefix) || Kubernetes.namespaceOf(given).isEmpty())
        ? key.slice(REGISTRY.length(), key.length()).toUtf8()
        : given;
  }
}
