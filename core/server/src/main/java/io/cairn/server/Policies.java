// SPDX-License-Identifier: Apache-2.0
package io.cairn.server;

import static java.util.stream.Collectors.joining;

import io.cairn.kernel.directory.MemberDirectory;
import io.cairn.kernel.directory.SmallFile;
import io.cairn.server.config.MemberOptions;
import io.cairn.spi.environment.Disk;
import java.io.IOException;
import java.util.List;

/**
 * Keeps a member from serving without a policy that it has run. The record is in the member's own
 * directory, so a trial on one member binds no other.
 *
 * @param running the names of the policies of this start, sorted
 */
record Policies(Disk disk, List<String> running) {
  /** One name in each line. The file is absent if the member has never run a policy. */
  private static final String RECORD = MemberDirectory.MEMBER + "/POLICIES";

  /** Refuses the start if a recorded policy neither runs nor is released. */
  void requireRecorded(List<String> released) throws StartFailure, IOException {
    // A release that stayed among the options would let the policy vanish in silence later.
    List<String> stillRunning = running.stream().filter(released::contains).toList();
    if (!stillRunning.isEmpty()) {
      throw new StartFailure(
          "%s names %s, which this member runs; remove either the plugin or its name there"
              .formatted(MemberOptions.RELEASED_POLICIES, stillRunning));
    }
    List<String> missing = recorded().stream().filter(name -> !running.contains(name)).toList();
    if (!released.containsAll(missing)) {
      throw new StartFailure(
          "this member has enforced the policies %s, which are not installed or not enabled; check the plugins directory and their options. To run without them, start once with %s=%s"
              .formatted(missing, MemberOptions.RELEASED_POLICIES, String.join(",", missing)));
    }
  }

  /** Records the running policies. The directory must be open. */
  void record() throws IOException {
    if (!recorded().equals(running)) {
      SmallFile.replace(disk, RECORD, running.stream().map(name -> name + "\n").collect(joining()));
    }
  }

  private List<String> recorded() throws IOException {
    return disk.exists(RECORD) ? SmallFile.read(disk, RECORD).lines().toList() : List.of();
  }
}
