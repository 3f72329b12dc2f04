// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend;

import java.util.List;
import java.util.stream.Stream;

/** Runs the packaged {@code cairnutl}, without the developer's environment variables. */
public final class Cairnutl {
  public static final String PROGRAM =
      ServerProcess.launcher().resolveSibling("cairnutl").toString();

  private Cairnutl() {}

  /** Runs a command that must succeed, and returns its output. */
  public static List<String> ok(String... arguments) throws Exception {
    return run(List.of(), arguments).ok();
  }

  /** Runs a command with further arguments. */
  public static ServerProcess.Ended run(List<String> command, String... more) throws Exception {
    return ServerProcess.run(
        Stream.of(List.of(PROGRAM), command, List.of(more)).flatMap(List::stream).toList());
  }
}
