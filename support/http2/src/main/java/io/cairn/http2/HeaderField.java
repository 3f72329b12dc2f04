// SPDX-License-Identifier: Apache-2.0
package io.cairn.http2;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** A header. Each character represents one byte on the wire, so no byte is lost or changed. */
public record HeaderField(String name, String value) {
  /** The minimum {@link #size} (RFC 7541, 4.1). */
  static final int OVERHEAD = 32;

  /** Returns the value of the first field named {@code name}, or null if there is none. */
  public static @Nullable String find(List<HeaderField> fields, String name) {
    for (HeaderField field : fields) {
      if (field.name.equals(name)) {
        return field.value;
      }
    }
    return null;
  }

  /** The size of this field, as counted towards the limit of a header table or a header list. */
  int size() {
    return name.length() + value.length() + OVERHEAD;
  }
}
