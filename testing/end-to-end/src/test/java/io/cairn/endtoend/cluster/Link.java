// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.cluster;

import io.cairn.harness.TcpRelay;
import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.TimeUnit;

/** A one-way link, which carries all bytes that one member sends to another. */
final class Link implements TcpRelay.Carrier {
  /** How the link treats traffic. */
  sealed interface Rule {
    /** Traffic passes normally. */
    record Open() implements Rule {}

    /** Connections break and new ones are closed at once, in both directions. */
    record Broken() implements Rule {}

    /** Connections stay open, but all data is held back until the rule changes. */
    record Silent() implements Rule {}

    /** Data is delayed by {@code millis} and arrives in small pieces. */
    record Slow(int millis) implements Rule {}
  }

  private Rule rule = new Rule.Open();

  synchronized Rule rule() {
    return rule;
  }

  synchronized void rule(Rule next) {
    rule = next;
    notifyAll();
  }

  @Override
  public void carry(OutputStream out, byte[] chunk) throws IOException, InterruptedException {
    pass(System.nanoTime());
    out.write(chunk);
  }

  /** Waits until data sent at {@code sentNanos} may arrive. */
  private synchronized void pass(long sentNanos) throws IOException, InterruptedException {
    while (true) {
      switch (rule) {
        case Rule.Open _ -> {
          return;
        }
        case Rule.Broken _ -> throw new IOException("the link is broken");
        case Rule.Silent _ -> wait();
        case Rule.Slow(int millis) -> {
          long left = sentNanos + TimeUnit.MILLISECONDS.toNanos(millis) - System.nanoTime();
          if (left <= 0) {
            return;
          }
          TimeUnit.NANOSECONDS.timedWait(this, left);
        }
      }
    }
  }
}
