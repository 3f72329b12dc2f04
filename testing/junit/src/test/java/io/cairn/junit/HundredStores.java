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
   * Prints the elapsed time and the CPU time to start an additional store, both in microseconds.
   * Then prints the peak memory of the process in kilobytes.
   */
  public static void main(String[] arguments) throws Exception {
    List<TestStore> stores = new ArrayList<>();
    long[] micros = new long[STORES];
    long[] processor = new long[STORES];
    var system =
        (com.sun.management.OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
    for (int i = 0; i < STORES; i++) {
      long used = system.getProcessCpuTime();
      long began = System.nanoTime();
      TestStore store = TestStore.start();
      micros[i] = (System.nanoTime() - began) / 1000;
      processor[i] = (system.getProcessCpuTime() - used) / 1000;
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
    Arrays.sort(micros, 1, STORES);
    Arrays.sort(processor, 1, STORES);
    System.out.println("start " + micros[STORES / 2] + " processor " + processor[STORES / 2]);
    System.out.println("memory " + kilobytes);
  }
}
