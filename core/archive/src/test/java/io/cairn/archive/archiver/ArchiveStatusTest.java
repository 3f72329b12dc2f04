// SPDX-License-Identifier: Apache-2.0
package io.cairn.archive.archiver;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.virtualtime.VirtualLog;
import io.cairn.virtualtime.VirtualTime;
import java.io.IOException;
import org.junit.jupiter.api.Test;

final class ArchiveStatusTest {
  /** A request to the object store can fail long after the member has stopped leading. */
  @Test
  void onlyTheLeaderReportsFailures() {
    ArchiveStatus status = new ArchiveStatus(new VirtualTime(), VirtualLog.SILENT, 500);
    status.leading(true);
    status.failed(ArchiveStatus.Activity.RETENTION, new IOException("timeout"));
    assertThat(status.problems()).hasSize(1);

    status.leading(false);
    status.failed(ArchiveStatus.Activity.RETENTION, new IOException("timeout"));

    assertThat(status.problems()).isEmpty();
  }
}
