// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.kernel.command.Command;
import io.cairn.kernel.metrics.RequestMetrics;
import io.cairn.kernel.options.KernelOptions;
import io.cairn.spi.auth.Identity;
import io.cairn.spi.consensus.DropReason;
import io.cairn.spi.store.AnswerRoom;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import io.cairn.virtualtime.Scrape;
import io.cairn.virtualtime.VirtualTime;
import org.junit.jupiter.api.Test;

final class PendingCommandTest {
  private static final String REVOKES =
      "etcd_server_request_duration_seconds[type, LeaseRevoke, success, %s]";

  private final RequestMetrics metrics = new RequestMetrics(new VirtualTime());

  /**
   * Clients often revoke leases that no longer exist. Counting these requests as failures would
   * trigger alerts.
   */
  @Test
  void refusedCommandIsNoFailureOfTheMember() {
    PendingCommand<?> refused = revoke();
    refused.refuse(new StoreException(new Reason.LeaseNotFound()));
    refused.deliver();
    revoke().dropped(DropReason.NO_LEADER);

    assertThat(refused).isCompletedExceptionally();
    assertThat(Scrape.of(metrics::collect).values())
        .containsEntry(REVOKES.formatted("true"), 1.0)
        .containsEntry(REVOKES.formatted("false"), 1.0)
        .containsEntry("etcd_server_proposals_failed_total[]", 1.0);
  }

  private PendingCommand<?> revoke() {
    return new PendingCommand<>(
        Command.LeaseRevoke.asked(7),
        Identity.ANONYMOUS,
        AnswerRoom.UNBOUNDED,
        Caller.LOCAL,
        new MemberStatus(KernelOptions.defaults(1, 1), false),
        Bytes.EMPTY,
        null,
        metrics);
  }
}
