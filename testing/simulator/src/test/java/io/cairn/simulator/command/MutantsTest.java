// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.command;

import java.io.OutputStream;
import java.io.PrintStream;
import org.junit.jupiter.api.Test;

final class MutantsTest {
  /**
   * A build plants only three bugs. Without this test, an outdated patch could go unnoticed for a
   * long time.
   */
  @Test
  void everyPatchFitsTheSources() throws Exception {
    new Mutants(new PrintStream(OutputStream.nullOutputStream())).requireFittingPatches();
  }
}
