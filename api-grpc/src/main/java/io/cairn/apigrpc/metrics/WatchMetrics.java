// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc.metrics;

import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.metrics.Histogram;
import io.cairn.spi.metrics.MetricSink;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.WatchMessage;
import io.cairn.spi.store.WireCursor;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;

/** Measures how much watch streams send, and how long they take to send it. */
@ThreadSafe
public final class WatchMetrics {
  private final LongAdder events = new LongAdder();
  private final Histogram responses = Histogram.ofSeconds(0.001, 14);
  private final Histogram singleEvents = Histogram.ofSeconds(0.001, 14);
  private final Histogram controls = Histogram.ofSeconds(0.001, 14);
  private final Histogram progress = Histogram.ofSeconds(0.001, 14);

  /**
   * Measures how long one stream takes to send messages. Messages are sent in batches, and only
   * whole batches are timed. Each message is assigned an equal share of its batch's time.
   */
  @OnLane("event loop of the connection")
  public final class StreamTimes {
    private long begunNanos;
    private int eventCount;
    private int responseCount;
    private int controlCount;
    private int progressCount;

    /** Starts the timer. Called each time the stream begins to send its pending messages. */
    public void begin() {
      begunNanos = System.nanoTime();
    }

    /** Called when a message has been written. */
    public void sent(WatchMessage message) {
      switch (message) {
        case WatchMessage.Events changes -> {
          responseCount++;
          eventCount += count(changes.runs());
        }
        case WatchMessage.Created _, WatchMessage.Refused _, WatchMessage.Canceled _ ->
            controlCount++;
        case WatchMessage.Progress _ -> progressCount++;
      }
    }

    /**
     * Finishes the timing that {@link #begin} started. Called when the messages have been handed to
     * the network.
     */
    public void end() {
      int messages = responseCount + controlCount + progressCount;
      if (messages == 0) {
        return;
      }
      long nanos = (System.nanoTime() - begunNanos) / messages;
      if (responseCount > 0) {
        events.add(eventCount);
        responses.record(nanos, responseCount);
        singleEvents.record(nanos * responseCount / Math.max(1, eventCount), responseCount);
      }
      if (controlCount > 0) {
        controls.record(nanos, controlCount);
      }
      if (progressCount > 0) {
        progress.record(nanos, progressCount);
      }
      eventCount = 0;
      responseCount = 0;
      controlCount = 0;
      progressCount = 0;
    }
  }

  /**
   * Counts the events in {@code runs}. Each run is a slice of consecutive encoded events (rule V4
   * in {@code EventFormat}).
   */
  private static int count(List<Bytes> runs) {
    int count = 0;
    for (Bytes run : runs) {
      WireCursor fields = new WireCursor(run);
      while (fields.hasMore()) {
        fields.skip(fields.tag());
        count++;
      }
    }
    return count;
  }

  /** Reports the current metric values to {@code sink}. */
  void collect(MetricSink sink) {
    sink.counter("etcd_debugging_mvcc_events_total", "Events sent to watchers.").add(events.sum());
    sink.histogram(
            "etcd_debugging_server_watch_send_loop_watch_stream_duration_seconds",
            "Time taken to send each watch response with events.")
        .add(responses);
    sink.histogram(
            "etcd_debugging_server_watch_send_loop_watch_stream_duration_per_event_seconds",
            "Time taken to send a watch response, divided by its events.")
        .add(singleEvents);
    sink.histogram(
            "etcd_debugging_server_watch_send_loop_control_stream_duration_seconds",
            "Time taken to send each response that creates or cancels a watcher.")
        .add(controls);
    sink.histogram(
            "etcd_debugging_server_watch_send_loop_progress_duration_seconds",
            "Time taken to send each progress notification.")
        .add(progress);
  }
}
