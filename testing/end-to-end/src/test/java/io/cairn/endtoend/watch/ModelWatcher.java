// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.apiprotos.etcdserverpb.WatchCreateRequest;
import io.cairn.apiprotos.etcdserverpb.WatchCreateRequest.FilterType;
import io.cairn.apiprotos.etcdserverpb.WatchResponse;
import java.util.ArrayList;
import java.util.List;

/**
 * A watcher as an application sees it, across reconnections. Like etcd's client, it resumes after
 * the last revision that was fully received or confirmed by a progress notification.
 */
final class ModelWatcher {
  /**
   * A progress notice.
   *
   * @param received how many events came before it
   */
  private record Progress(int received, long revision) {}

  private final WatchCreateRequest request;
  private final List<Seen> received = new ArrayList<>();
  private final List<Progress> notices = new ArrayList<>();

  /** The fragments of a response that is not complete. */
  private final List<Seen> fragments = new ArrayList<>();

  /** The watcher's start revision, or 0 until the server has reported it. */
  private long start;

  private long next;

  ModelWatcher(WatchCreateRequest request) {
    this.request = request;
    this.start = request.getStartRevision();
    this.next = start;
  }

  /** Returns the request that resumes the watcher on a new connection. */
  WatchCreateRequest resume() {
    fragments.clear();
    return request.toBuilder().setStartRevision(next).build();
  }

  void created(WatchResponse response) {
    if (start == 0) {
      start = response.getHeader().getRevision() + 1;
      next = start;
    }
  }

  void receive(WatchResponse response) {
    response.getEventsList().forEach(event -> fragments.add(Seen.of(event)));
    if (!response.getFragment()) {
      received.addAll(fragments);
      next = fragments.getLast().revision() + 1;
      fragments.clear();
    }
  }

  void progress(long revision) {
    assertThat(fragments).as("fragments before a progress notice").isEmpty();
    notices.add(new Progress(received.size(), revision));
    next = revision + 1;
  }

  /**
   * Compares the received events with the list of all events.
   *
   * @param complete true if all events must have arrived, false if a prefix is enough
   */
  void verify(List<Seen> all, boolean complete) {
    if (start == 0) {
      assertThat(received).isEmpty();
      return;
    }
    List<Seen> expected =
        all.stream()
            .filter(this::concerns)
            .map(event -> request.getPrevKv() ? event : event.withoutPrevious())
            .toList();
    int count = complete ? expected.size() : Math.min(received.size(), expected.size());
    assertThat(received).as("events of %s", request).isEqualTo(expected.subList(0, count));
    for (Progress notice : notices) {
      assertThat(expected.subList(notice.received(), expected.size()))
          .as("events behind the notice of revision %d", notice.revision())
          .allMatch(event -> event.revision() > notice.revision());
    }
  }

  private boolean concerns(Seen event) {
    String key = request.getKey().toStringUtf8();
    String end = request.getRangeEnd().toStringUtf8();
    boolean inRange =
        end.isEmpty()
            ? event.key().equals(key)
            : event.key().compareTo(key) >= 0 && event.key().compareTo(end) < 0;
    FilterType filter = event.deletion() ? FilterType.NODELETE : FilterType.NOPUT;
    return inRange && event.revision() >= start && !request.getFiltersList().contains(filter);
  }
}
