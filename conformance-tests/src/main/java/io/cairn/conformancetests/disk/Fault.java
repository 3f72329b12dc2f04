// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.disk;

import java.util.Locale;
import java.util.regex.Pattern;

/** A way in which a system call on a file can go wrong. */
public enum Fault {
  /** One write fails with an I/O error. */
  FAILED_WRITE("p?write.*", "error=EIO:when=%d"),
  /** One write reports that it has written nothing. The caller must repeat it, or fail. */
  SHORT_WRITE("p?write.*", "retval=0:when=%d"),
  /** The file system reports no free space, and from some point on all writes fail. */
  FULL_DISK("p?write.*", "error=ENOSPC:when=%d+"),
  /** One sync of a file or a directory fails with an I/O error. */
  FAILED_SYNC("f(data)?sync", "error=EIO:when=%d"),
  /** One rename fails with an I/O error. */
  FAILED_RENAME("rename.*", "error=EIO:when=%d"),
  /** One read fails with an I/O error. */
  FAILED_READ("p?read.*", "error=EIO:when=%d");

  private final Pattern calls;
  private final String effect;

  Fault(String calls, String effect) {
    this.calls = Pattern.compile(calls);
    this.effect = effect;
  }

  boolean affects(String call) {
    return calls.matcher(call).matches();
  }

  /** Whether the JVM also makes these calls on pipes and class files, where they must not fail. */
  boolean needsFileNames() {
    return this != FAILED_SYNC && this != FAILED_RENAME;
  }

  String option(Site site) {
    return "--inject=" + site.call() + ":" + String.format(Locale.ROOT, effect, site.ordinal());
  }

  /**
   * A recorded system call, which can be made to fail when the same work runs again.
   *
   * @param call the name of the system call
   * @param ordinal how many such calls its thread has made on the directory, including this one
   * @param file the name under which the file was opened; empty for the directory itself
   * @param mark the last {@linkplain Trace#mark mark} before the call
   */
  public record Site(String call, int ordinal, String file, int mark) {}
}
