// SPDX-License-Identifier: Apache-2.0
package com.example.soloconsensus;

import io.cairn.spi.consensus.ConfigurationChange;
import io.cairn.spi.consensus.ConsensusOptions;
import io.cairn.spi.consensus.DropReason;
import io.cairn.spi.consensus.Proposal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The bounded queue of proposals (C6). Any thread may use it. */
final class SoloInbox {
  /** A proposed command or change. */
  record Request(Proposal proposal, @Nullable ConfigurationChange change) {}

  private final ConsensusOptions options;
  private final List<Request> requests = new ArrayList<>();
  private long bytes;
  private boolean closed;

  SoloInbox(ConsensusOptions options) {
    this.options = options;
  }

  /** Queues a request, or returns why it is refused. */
  synchronized Optional<DropReason> offer(Request request) {
    int length = request.proposal().payload().length();
    if (closed) {
      return Optional.of(DropReason.STOPPED);
    }
    if (requests.size() >= options.waitingProposalsMax()
        || (!requests.isEmpty() && bytes + length > options.waitingBytesMax())) {
      return Optional.of(DropReason.OVERLOADED);
    }
    if (request.change() != null && requests.stream().anyMatch(each -> each.change() != null)) {
      return Optional.of(DropReason.CHANGE_REFUSED);
    }
    requests.add(request);
    bytes += length;
    return Optional.empty();
  }

  synchronized List<Request> takeAll() {
    List<Request> taken = List.copyOf(requests);
    requests.clear();
    bytes = 0;
    return taken;
  }

  /** Refuses all further requests, and returns those that are queued. */
  synchronized List<Request> close() {
    closed = true;
    return takeAll();
  }
}
