// SPDX-License-Identifier: Apache-2.0
package io.cairn.operations.undo;

import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyValue;
import io.cairn.spi.store.WireCursor;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** What an undo knows about the keys and values of Kubernetes' API server. */
public final class Kubernetes {
  private static final Bytes PROTOBUF = Bytes.utf8("k8s\0");
  private static final Bytes JSON = Bytes.utf8("{");
  private static final Bytes ENCRYPTED = Bytes.utf8("k8s:enc:");
  private static final Bytes CBOR = Bytes.of(HexFormat.of().parseHex("d9d9f7"));

  /** The field numbers from the envelope to the object, its metadata and its deletionTimestamp. */
  private static final List<Integer> DELETION_TIMESTAMP = List.of(2, 1, 9);

  private static final String HELM_RELEASE = "/sh.helm.release.v1.";

  /** The label {@code status=uninstalling} in protobuf. */
  private static final String UNINSTALLING = "\n\006status\022\014uninstalling";

  private static final String UNINSTALLED = "\n\006status\022\013uninstalled";

  private static final int LENGTH_DELIMITED = 2;
  private static final Pattern NAMESPACE = Pattern.compile("/?namespaces/([^/]+)");

  /** A resource has two segments below "services" and below an API group, which has a dot. */
  private static final Pattern NAMESPACED =
      Pattern.compile("/?(?>(?:services|[^/.]*\\.[^/]*)/[^/]+|[^/]+)/([^/]+)/[^/]+");

  private Kubernetes() {}

  /** Takes a key without the API server's prefix. The result is empty if it has no namespace. */
  static String namespaceOf(String path) {
    Matcher found = (isNamespace(path) ? NAMESPACE : NAMESPACED).matcher(path);
    return found.matches() ? found.group(1) : "";
  }

  static boolean isNamespace(String path) {
    return NAMESPACE.matcher(path).matches();
  }

  static boolean isObject(Bytes value) {
    return value.startsWith(PROTOBUF)
        || isOpaque(value)
        || (value.startsWith(JSON) && value.toUtf8().contains("\"apiVersion\""));
  }

  /** Whether {@link #isTerminating} cannot look into the value. */
  static boolean isOpaque(Bytes value) {
    return value.startsWith(ENCRYPTED) || value.startsWith(CBOR);
  }

  /** Whether the value is an object that is marked for deletion, which Kubernetes would finish. */
  public static boolean isTerminating(Bytes value) {
    try {
      if (value.startsWith(PROTOBUF)) {
        Bytes message = value.slice(PROTOBUF.length(), value.length());
        for (int number : DELETION_TIMESTAMP) {
          message = field(message, number);
        }
        return !message.isEmpty();
      }
      String text = value.startsWith(JSON) ? value.toUtf8() : "";
      return text.contains("\"deletionTimestamp\"")
          && JsonParser.parseString(text) instanceof JsonObject object
          && object.has("apiVersion")
          && object.get("metadata") instanceof JsonObject metadata
          && metadata.get("deletionTimestamp") instanceof JsonPrimitive;
    } catch (IllegalArgumentException | JsonParseException notAnObject) {
      return false;
    }
  }

  /**
   * Whether the value shows that its deletion has begun. Helm cannot upgrade a release with its own
   * such mark.
   */
  static boolean isDoomed(KeyValue kv) {
    return isTerminating(kv.value()) || isRelease(kv, UNINSTALLING);
  }

  /** Whether the value is what {@code helm uninstall --keep-history} leaves of a release. */
  static boolean isUninstalled(KeyValue kv) {
    return isRelease(kv, UNINSTALLED);
  }

  private static boolean isRelease(KeyValue kv, String status) {
    return kv.key().toUtf8().contains(HELM_RELEASE) && kv.value().toUtf8().contains(status);
  }

  private static Bytes field(Bytes message, int number) {
    for (WireCursor fields = new WireCursor(message); fields.hasMore(); ) {
      int tag = fields.tag();
      if (tag == ((number << 3) | LENGTH_DELIMITED)) {
        return fields.bytes();
      }
      fields.skip(tag);
    }
    return Bytes.EMPTY;
  }
}
