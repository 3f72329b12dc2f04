// SPDX-License-Identifier: Apache-2.0
package io.cairn.benchmarks.crowd;

import java.util.concurrent.Future;
import java.util.function.Consumer;

/** One client of a library. The methods carry out the orders that {@code agents.py} describes. */
interface Library {
  Future<?> get(String key);

  Future<?> put(String key, String value);

  Future<?> watch(String key, boolean isStrict, Consumer<Object> report);

  Future<?> session(int ttlSeconds, Consumer<Object> report);

  void lock(int ttlSeconds, String name, Consumer<Object> report);

  void close();
}
