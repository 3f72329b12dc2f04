// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc.http2;

/** A header. Each character stands for one byte on the wire, so no byte is lost or changed. */
public record HeaderField(String name, String value) {
  /** The least {@link #size} (RFC 7541, 4.1). */
  static final int OVERHEAD = 32;

  /** What the field counts in a header table or a header list. */
  int size() {
    return name.length() + value.length() + OVERHEAD;
  }
}
