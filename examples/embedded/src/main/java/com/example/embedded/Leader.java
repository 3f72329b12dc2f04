// SPDX-License-Identifier: Apache-2.0
package com.example.embedded;

import io.cairn.client.CairnClient;
import io.cairn.client.Leadership;
import java.util.concurrent.Future;
import java.util.function.Consumer;

/** Does some work as the leader. The work is given a future that signals the loss of leadership. */
final class Leader {
  private Leader() {}

  static void lead(CairnClient cairn, String me, Consumer<Future<Void>> work) {
    try (Leadership leadership = cairn.election("scheduler").campaign(me)) {
      work.accept(leadership.lost());
    }
  }
}
