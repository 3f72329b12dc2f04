// SPDX-License-Identifier: Apache-2.0
package io.cairn.junit;

import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * A program that runs a hundred stores, each with a client port, and reports their resource usage.
 */
final class HundredStores {
  private static final int STORES = 100;

  private HundredStores() {}

  /**
   * Prints the bytes that the start of an additional store allocates. Then prints the peak memory
   * of the process in kilobytes.
   */
  public static void main(String[] arguments) throws Exception {
    List<TestStore> stores = new ArrayList<>();
    long[] allocated = new long[STORES];
    var threads = (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();
    for (int i = 0; i < STORES; i++) {
      long before = threads.getTotalThreadAllocatedBytes();
      TestStore store = TestStore.start();
      allocated[i] = threads.getTotalThreadAllocatedBytes() - before;
      store.put("key", "value" + i);
      var _ = store.endpoint();
      stores.add(store);
    }
    for (int i = 0; i < STORES; i++) {
      if (!stores.get(i).get("key").orElseThrow().equals("value" + i)) {
        throw new IllegalStateException("store " + i + " has lost its key");
      }
    }
    long kilobytes =
        Files.readAllLines(Path.of("/proc/self/status")).stream()
            .filter(line -> line.startsWith("VmHWM:"))
            .map(line -> Long.parseLong(line.replaceAll("\\D", "")))
            .findFirst()
            .orElseThrow();
    stores.forEach(TestStore::close);
    Arrays.sort(allocated);
    System.out.println("start " + allocated[STORES / 2]);
    System.out.println("memory " + kilobytes);
  }
}
