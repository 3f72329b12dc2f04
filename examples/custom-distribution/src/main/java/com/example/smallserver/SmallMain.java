// SPDX-License-Identifier: Apache-2.0
package com.example.smallserver;

import io.cairn.distribution.Main;
import java.util.List;
import java.util.stream.Stream;

/**
 * The server's entry point. It handles flags, environment variables and signals as the default
 * distribution does.
 */
public final class SmallMain {
  private SmallMain() {}

  /** Runs the server until a signal stops it. */
  public static void main(String[] arguments) {
    List<String> all = Stream.concat(Stream.of("--backend", "lmdb"), Stream.of(arguments)).toList();
    Main.run(all, DaggerSmallServer.create());
  }
}
