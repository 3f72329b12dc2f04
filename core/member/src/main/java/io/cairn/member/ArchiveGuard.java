// SPDX-License-Identifier: Apache-2.0
package io.cairn.member;

import io.cairn.archive.archiver.ArchiveOptions;
import io.cairn.archive.format.Timeline;
import jakarta.inject.Inject;
import java.io.IOException;
import java.util.List;

/** Keeps a member from beginning an empty store while its archive has data. */
final class ArchiveGuard {
  private final MemberSettings settings;
  private final MemberHost host;

  @Inject
  ArchiveGuard(MemberSettings settings, MemberHost host) {
    this.settings = settings;
    this.host = host;
  }

  boolean isOn() {
    return settings.start().requiresEmptyArchive() && host.archive().isPresent();
  }

  /** Refuses the start unless the archive is empty. The call may block. */
  void check() {
    if (!isOn()) {
      return;
    }
    List<String> timelines;
    try {
      timelines = Timeline.listNames(host.archive().map(ArchiveOptions::store).orElseThrow());
    } catch (IOException e) {
      throw new StartRefusal(
          "this member has no data, and the archive cannot be read to see whether it has any: %s. Check --archive-url. To begin empty, set --initial-require-empty-archive=false"
              .formatted(e.getMessage()),
          e);
    }
    if (!timelines.isEmpty()) {
      throw new StartRefusal(
          "this member has no data and finds no cluster, but the archive has the timelines %s. If the data exists, mount the volumes, start the members that have it, or replace this member. Otherwise remove this data directory, and restore the archive (in the chart, set restore.from). To begin empty, use another archive, or set --initial-require-empty-archive=false"
              .formatted(timelines));
    }
  }
}
