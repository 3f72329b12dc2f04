// SPDX-License-Identifier: Apache-2.0
package io.cairn.junit;

/**
 * A throwable whose message lists a store's recent activity, so that the activity appears in the
 * report of a failed test.
 */
final class StoreActivity extends Throwable {
  private static final long serialVersionUID = 1L;

  StoreActivity(TestStore store) {
    super("\n" + String.join("\n", store.seen()), null, false, false);
  }
}
