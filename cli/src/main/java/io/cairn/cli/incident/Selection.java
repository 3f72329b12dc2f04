// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.incident;

import io.cairn.spi.store.Bytes;
import java.util.regex.Pattern;

/** The keys that an undo is about. An empty {@code namespace} selects all. */
record Selection(Bytes prefix, Pattern pattern, String namespace) {
  boolean contains(Bytes key) {
    return key.startsWith(prefix)
        && pattern.matcher(key.toUtf8()).find()
        && (namespace.isEmpty() || Kubernetes.namespaceOf(path(key)).equals(namespace));
  }

  boolean isWholePrefix() {
    return pattern.pattern().isEmpty() && namespace.isEmpty();
  }

  /** Whether a selected key holds the selected namespace itself. */
  boolean isNamespace(Bytes key) {
    return !namespace.isEmpty() && Kubernetes.isNamespace(path(key));
  }

  /** Whether a selected key holds a namespace, although none is selected with its objects. */
  boolean isBareNamespace(Bytes key) {
    return namespace.isEmpty() && Kubernetes.isNamespace(path(key));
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

  private String path(Bytes key) {
    return key.slice(prefix.length(), key.length()).toUtf8();
  }
}
