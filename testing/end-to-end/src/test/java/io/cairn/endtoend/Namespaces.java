// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend;

import static org.assertj.core.api.Assumptions.assumeThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Private mount and PID namespaces for a test. Many containers deny them even to root. */
public final class Namespaces {
  private static final String UNSHARE = "/usr/bin/unshare";

  private Namespaces() {}

  /** Skips the test if namespaces cannot be created. */
  public static void assumePermitted() throws Exception {
    assumeThat(Files.isExecutable(Path.of(UNSHARE))).as("unshare is installed").isTrue();
    ServerProcess.Ended tried =
        ServerProcess.run(List.of(UNSHARE, "--mount", "--pid", "--fork", "/bin/true"));
    assumeThat(tried.exitCode()).as("status of unshare: %s", tried.lines()).isZero();
  }
}
