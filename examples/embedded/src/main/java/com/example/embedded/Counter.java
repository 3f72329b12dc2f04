// SPDX-License-Identifier: Apache-2.0
package com.example.embedded;

import io.cairn.client.CairnClient;

/** A counter that loses no increment under contention. */
final class Counter {
  private Counter() {}

  static long increment(CairnClient cairn, String key) {
    return Long.parseLong(cairn.update(key, "0", n -> Long.toString(Long.parseLong(n) + 1)));
  }
}
