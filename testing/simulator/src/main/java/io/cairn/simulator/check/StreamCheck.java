// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.check;

import io.cairn.simulator.history.Conversation;
import io.cairn.simulator.history.Conversation.Kind;
import io.cairn.simulator.history.Conversation.Said;
import io.cairn.spi.environment.OnLane;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Checks the order of messages on a watch stream. No message may come between the fragments of a
 * revision, because clients concatenate fragments without checking their watch IDs. The revision of
 * a progress notification must be at least the highest revision already sent. A watcher may have
 * messages only between its creation and its cancellation. {@link WatchCheck} checks the events.
 */
@OnLane("owner")
final class StreamCheck {
  private final Conversation conversation;
  private final List<Violation> violations = new ArrayList<>();

  /** Marks a watcher that was cancelled by compaction. */
  private static final long ENDED = -1;

  /** The highest revision that was sent for each watcher. */
  // This map is never iterated, so its order does not matter.
  private final Map<Long, Long> sent = new HashMap<>();

  private StreamCheck(Conversation conversation) {
    this.conversation = conversation;
  }

  static List<Violation> run(Conversation conversation) {
    return new StreamCheck(conversation).check();
  }

  private List<Violation> check() {
    @Nullable Said fragment = null;
    // Several watchers may lose their permission at once. The cancellation of watcher A may
    // therefore arrive between two fragments for watcher B. Clients then drop B's fragments, so B
    // must be cancelled too.
    boolean isDropped = false;
    for (Said said : conversation.messages()) {
      hear(said);
      if (fragment != null && said.kind() == Kind.REVOKED && said.watcher() != fragment.watcher()) {
        isDropped = true;
        continue;
      }
      if (fragment != null
          && said.kind() != Kind.REVOKED
          && (isDropped || said.watcher() != fragment.watcher() || !goesOnOrEnds(said))) {
        violated(
            said
                + (isDropped ? " follows a cancellation" : " comes")
                + " between the fragments of "
                + fragment);
      }
      fragment = said.kind() == Kind.FRAGMENT ? said : null;
      isDropped = false;
    }
    return violations;
  }

  /**
   * Whether a message may follow a fragment. Compaction can remove the rest of a partly sent
   * revision, so a cancellation due to compaction is allowed. Clients then drop the fragments that
   * they have received.
   */
  private static boolean goesOnOrEnds(Said said) {
    return said.kind() == Kind.EVENTS
        || said.kind() == Kind.FRAGMENT
        || said.kind() == Kind.COMPACTED;
  }

  private void hear(Said said) {
    if (said.watcher() == Conversation.ALL) {
      sent.replaceAll((watcher, revision) -> progress(said, revision));
      return;
    }
    Long known = sent.get(said.watcher());
    switch (said.kind()) {
      case CREATED -> {
        if (known != null) {
          violated(said + ", but a watcher with that ID exists");
        }
        sent.put(said.watcher(), 0L);
      }
      case CANCELED, REVOKED -> {
        if (sent.remove(said.watcher()) == null) {
          violated(said + ", but there is no such watcher");
        }
      }
      case COMPACTED -> {
        if (known == null || known == ENDED) {
          violated(said + ", but there is no such watcher");
        }
        sent.put(said.watcher(), ENDED);
      }
      case EVENTS, FRAGMENT, PROGRESS -> {
        if (known == null || known == ENDED) {
          violated(said + ", but there is no such watcher");
        } else {
          boolean notice = said.kind() == Kind.PROGRESS;
          sent.put(said.watcher(), notice ? progress(said, known) : said.revision());
        }
      }
    }
  }

  private long progress(Said said, long revision) {
    if (revision == ENDED) {
      return ENDED;
    }
    if (said.revision() < revision) {
      violated(said + " after revision " + revision + " has been sent");
    }
    return Math.max(revision, said.revision());
  }

  private void violated(String what) {
    violations.add(
        new Violation(
            "W",
            "%s (a stream of client %d at %s)"
                .formatted(
                    what, conversation.client(), Long.toUnsignedString(conversation.member()))));
  }
}
