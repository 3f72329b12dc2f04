// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.disk;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Finds the recorded calls that no {@link Fault} covers: those that open, examine, list, create,
 * remove, resize, seek, lock or map a file.
 */
final class OtherCalls {
  /** The calls that are traced only for this class. */
  static final String TRACED =
      "?stat,?lstat,fstat,newfstatat,statx,?access,faccessat,?faccessat2,getdents64,fcntl,flock";

  private static final Pattern ONLY_HERE =
      Pattern.compile(TRACED.replace("?", "").replace(',', '|'));
  private static final Pattern SHARED =
      Pattern.compile(
          "(open|(un)?link|mkdir)(at)?|creat|rmdir|f?truncate|fallocate|lseek|mmap|dup.?|statfs");

  private record Use(String thread, String call, String file, int mark) {}

  private final List<Use> uses = new ArrayList<>();

  static boolean covers(String call) {
    return changesNothing(call) || SHARED.matcher(call).matches();
  }

  static boolean changesNothing(String call) {
    return ONLY_HERE.matcher(call).matches();
  }

  void add(SystemCall call, String file, int mark) {
    uses.add(new Use(call.thread(), call.name(), file, mark));
  }

  /** Counts as strace does when it traces only {@code files}. Calls that have failed count too. */
  List<Fault.Site> sites(List<String> files) {
    Map<String, Integer> ordinals = new TreeMap<>();
    List<Fault.Site> sites = new ArrayList<>();
    for (Use use : uses) {
      if (files.contains(use.file)) {
        sites.add(
            new Fault.Site(
                use.call,
                ordinals.merge(use.thread + use.call, 1, Integer::sum),
                use.file,
                use.mark));
      }
    }
    return sites;
  }
}
