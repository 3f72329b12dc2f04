// SPDX-License-Identifier: Apache-2.0
package com.example;

import io.cairn.client.CairnClient;
import io.cairn.client.Keys;
import io.cairn.client.Lock;
import io.cairn.client.Mirror;
import java.time.Duration;
import java.util.Set;

/** Uses a cluster from the module path, and checks that the closed client leaves no thread. */
public final class Modular {
  /** The JDK's shared threads, which run virtual threads and timeouts. */
  private static final String OF_THE_JDK = "(ForkJoinPool|VirtualThread|CompletableFuture).*";

  private Modular() {}

  public static void main(String[] arguments) {
    Set<Thread> before = Thread.getAllStackTraces().keySet();
    try (CairnClient cairn =
        CairnClient.builder().connectTimeout(Duration.ofMinutes(1)).environment().connect()) {
      Mirror mirror = cairn.mirror(Keys.all());
      Lock lock = cairn.lock("lock");
      cairn.put("token", Long.toString(lock.fencingToken()));
      mirror.sync();
      System.out.println(mirror.get("token").orElseThrow());
    }
    for (Thread thread : Thread.getAllStackTraces().keySet()) {
      if (!before.contains(thread) && !thread.getName().matches(OF_THE_JDK)) {
        throw new IllegalStateException("the client has left " + thread);
      }
    }
  }
}
