// SPDX-License-Identifier: Apache-2.0
package io.cairn.client.remote;

import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.FieldReader;
import io.cairn.spi.store.FieldWriter;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.WatchMessage;
import io.cairn.spi.store.WatchRequest;
import io.grpc.CallOptions;
import io.grpc.Metadata;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One call that carries many watchers. If it fails, so do their subscriptions, and each reader
 * resumes by itself.
 *
 * <p><b>Creation.</b> A member confirms watchers in order, so many can be in flight. etcd's proxy
 * does not, and gets one at a time. It reveals itself by ignoring the id of the first watcher.
 *
 * <p><b>Pings.</b> A watcher that is cancelled as soon as it is confirmed shows that the call is
 * alive, and tells the store's revision. A progress request cannot serve for that, because it may
 * be dropped.
 *
 * <p><b>Progress.</b> A member drops that request while any watcher of the call starts after the
 * current revision, as a new mirror of an idle store does. Such watchers have nothing to receive,
 * so they are suspended until the report has come.
 */
@OnLane("cairn-client-io")
final class SharedWatchStream extends Exchange {
  /**
   * A report this often lets a quiet watcher resume after a compaction, and keeps proxies from
   * ending the call.
   */
  private static final long HEARTBEAT_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** etcd serves watchers that are behind every 100 ms, and drops progress requests until then. */
  private static final long SUSPENSION_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(200);

  /** A member that has been left gets this long for its last report. */
  private static final long LEAVING_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(500);

  private static final int CREATIONS_MAX = 256;
  private static final int TOKENS_MAX = 4;

  /** A response is copied twice before it is delivered. Cairn's have little more than 16 MiB. */
  private static final int RESPONSE_BYTES_MAX =
      Math.clamp(Runtime.getRuntime().maxMemory() / 8, 24 << 20, Integer.MAX_VALUE);

  private final SharedWatches watches;
  private final boolean wantsFragments;
  private final long silenceNanosMax;
  private final Loop.Timer heartbeat;
  private final Loop.Timer suspension;
  private final Loop.Timer progressRequest;
  private final ProgressLedger progress = new ProgressLedger();

  private final SequencedMap<Subscription, Watcher> subscribed = new LinkedHashMap<>();
  private final SequencedSet<Watcher> unsent = new LinkedHashSet<>();
  private final Queue<Watcher> unconfirmed = new ArrayDeque<>();
  private final Map<Long, Watcher> running = new LinkedHashMap<>();
  private final List<Subscription> suspended = new ArrayList<>();

  private Link.@Nullable Call wire;
  private @Nullable Failure reasonToLeave;
  private long lastId;
  private long messageNanos = System.nanoTime();
  private long requestBytes;
  private boolean keepsOrder;
  private boolean reportsProgress;
  private boolean isPinging;
  private boolean hasExpiredToken;

  SharedWatchStream(
      Connection connection, SharedWatches watches, boolean wantsFragments, int silences) {
    super(
        connection,
        wantsFragments
            ? RemoteWatch.WATCH
            : RemoteWatch.WATCH.withResponseBytesMax(RESPONSE_BYTES_MAX),
        connection.timeoutNanos());
    this.watches = watches;
    this.wantsFragments = wantsFragments;
    this.silenceNanosMax = HEARTBEAT_NANOS << Math.min(silences, 6);
    this.heartbeat = connection.loop().newTimer();
    this.suspension = connection.loop().newTimer();
    this.progressRequest = connection.loop().newTimer();
  }

  int size() {
    return subscribed.size();
  }

  long requestBytes() {
    return requestBytes;
  }

  boolean hasExpiredToken() {
    return hasExpiredToken;
  }

  /** Whether one long response is arriving. */
  boolean isDownloading() {
    return wire != null
        && wire.silentNanos() < HEARTBEAT_NANOS
        && System.nanoTime() - messageNanos - wire.silentNanos() > SUSPENSION_NANOS_MAX;
  }

  void add(Subscription subscription, WatchRequest request) {
    Watcher watcher = new Watcher(subscription, request, false);
    subscription.join(this);
    subscribed.put(subscription, watcher);
    unsent.add(watcher);
    requestBytes += request.key().length() + request.rangeEnd().length() + 32;
    sendCreations();
  }

  void remove(Subscription subscription) {
    Watcher watcher = subscribed.remove(subscription);
    if (watcher != null && !unsent.remove(watcher) && running.remove(watcher.id, watcher)) {
      write(RemoteWatch.cancellation(watcher.id));
    }
  }

  /** Requests progress, once for all who ask at the same time. */
  void wantProgress() {
    progressRequest.set(
        0,
        () -> {
          if (progress.isWaiting()) {
            ping();
          } else {
            requestProgress();
          }
        });
  }

  /** Ends the call without an error. The readers subscribe again. */
  void dissolve() {
    suspended.addAll(subscribed.keySet());
    subscribed.clear();
    end(Failure.CANCELLED);
  }

  @Override
  Link.Call send(Link link, Metadata headers) {
    beginStreaming();

    Link.Call call =
        link.start(
            rpc,
            headers,
            CallOptions.DEFAULT,
            response -> received(link, response),
            (closed, status) -> {
              if (closed.failure(status).reason() instanceof Reason.AnswerTooLarge) {
                watches.wantFragments();
                dissolve();
              } else {
                closed(closed, status);
              }
            });
    wire = call;
    sendCreations();
    heartbeat.set(HEARTBEAT_NANOS, () -> beat(link));
    return call;
  }

  @Override
  boolean hasWaited(long nanos) {
    Watcher oldest = unconfirmed.peek();
    return oldest != null
        && wire != null
        && Math.min(System.nanoTime() - oldest.sentNanos, wire.silentNanos()) >= nanos;
  }

  /** Waits for a last report, because the previous one may be older than a compaction. */
  @Override
  void leave(Failure failure) {
    if (!reportsProgress) {
      failed(failure);
    } else if (reasonToLeave == null) {
      reasonToLeave = failure;
      heartbeat.set(LEAVING_NANOS_MAX, () -> failed(failure));
      requestProgress();
      ping();
    }
  }

  @Override
  void ended(@Nullable Failure cause) {
    Failure failure = Objects.requireNonNull(cause);
    if (wire != null && !subscribed.isEmpty() && failure.kind() != Failure.Kind.FINAL) {
      connection
          .log()
          .warn("a stream of watches is interrupted, and will be resumed: " + failure.message());
    }
    wire = null;
    heartbeat.cancel();
    watches.remove(this);
    endSuspension();
    subscribed.keySet().forEach(subscription -> subscription.fail(failure));
    subscribed.clear();
  }

  private void beat(Link link) {
    if (subscribed.isEmpty()) {
      dissolve();
      return;
    }
    if (hasWaited(silenceNanosMax)) {
      watches.noteSilence();
      end(Failure.indefinite(link.endpoint() + " " + Diagnosis.SILENT));
      return;
    }
    if (reportsProgress) {
      wantProgress();
    } else {
      ping();
    }
    heartbeat.set(HEARTBEAT_NANOS, () -> beat(link));
  }

  private void ping() {
    if (!isPinging && !running.isEmpty() && (keepsOrder || unconfirmed.isEmpty())) {
      Watcher permitted = running.values().iterator().next();
      isPinging = true;
      create(
          new Watcher(
              permitted.subscription,
              WatchRequest.of(KeyRange.single(permitted.request.key()), 0).withFilters(true, true),
              true));
    }
  }

  /** No watcher follows a ping, so that all of them are known when it returns. */
  private void sendCreations() {
    while (wire != null
        && !isPinging
        && !unsent.isEmpty()
        && unconfirmed.size() < (keepsOrder ? CREATIONS_MAX : 1)) {
      create(unsent.removeFirst());
    }
  }

  private void create(Watcher watcher) {
    watcher.id = ++lastId;
    watcher.sentNanos = System.nanoTime();
    watcher.progressRequestsBefore = progress.requests();
    unconfirmed.add(watcher);
    write(RemoteWatch.creation(watcher.request, watcher.id, wantsFragments));
  }

  private void requestProgress() {
    if (reportsProgress) {
      progress.requested();
      write(RemoteWatch.progress());
    }
  }

  private void write(FieldWriter request) {
    if (wire != null) {
      wire.send(request.encoded());
    }
  }

  private void received(Link link, FieldReader response) {
    Objects.requireNonNull(wire).requestResponse();
    messageNanos = System.nanoTime();
    WatchMessage message = RemoteWatch.decode(response);
    switch (message) {
      case WatchMessage.Created created -> confirmed(link, unconfirmed.remove(), created);
      case WatchMessage.Refused refused -> refused(link, unconfirmed.remove(), refused);
      case WatchMessage.Progress report when report.watchId() == WatchMessage.NO_ID ->
          reported(report);
      default -> forward(link, message, response.encoded().length());
    }
    sendCreations();
  }

  private void confirmed(Link link, Watcher watcher, WatchMessage.Created created) {
    keepsOrder = created.watchId() == watcher.id; // The proxy counts from 0.
    reportsProgress = keepsOrder && !link.traits().misreportsProgress();
    watches.learnProgress(reportsProgress);
    if (watcher.isPing || !subscribed.containsKey(watcher.subscription)) {
      write(RemoteWatch.cancellation(created.watchId()));
    } else {
      watcher.id = created.watchId();
      watcher.createdAt = created.header().revision();
      watcher.reported = watcher.start() - 1;
      running.put(watcher.id, watcher);
      watcher.subscription.deliver(created, 0);
    }
    if (watcher.isPing) {
      pinged(created.header().revision());
    }
  }

  private void refused(Link link, Watcher watcher, WatchMessage.Refused refused) {
    // An old etcd refuses a watcher with an expired token as if the user lacked permission.
    boolean mayHaveExpired =
        refused.reason() instanceof Reason.PermissionDenied
            && link.traits().omitsDeletions()
            && watcher.subscription.streams() == 1;
    boolean needsToken =
        discardsToken(
            Failure.of(
                link.endpoint(),
                mayHaveExpired ? new Reason.InvalidAuthToken() : refused.reason()));
    hasExpiredToken |= needsToken;
    long revision = refused.header().revision();
    if (!watcher.isPing) {
      if (subscribed.remove(watcher.subscription) == null) {
        return;
      }
      if (needsToken && watcher.subscription.streams() < TOKENS_MAX) {
        watches.add(watcher.subscription, watcher.request);
      } else {
        watcher.subscription.deliver(refused, 0);
      }
    } else if (needsToken && reportsProgress && !isBehind(revision)) {
      dissolve(); // The member would log each further ping, and no watcher can miss anything.
    } else {
      pinged(revision);
    }
  }

  private void pinged(long revision) {
    isPinging = false;
    if (!reportsProgress) {
      watches.noteRecovery();
    }
    if (!progress.isWaiting() || !isBehind(revision)) {
      return;
    }
    for (Watcher watcher : List.copyOf(running.values())) {
      if (watcher.start() > revision && !watcher.hasReceived) {
        if (suspended.isEmpty()) {
          suspension.set(SUSPENSION_NANOS_MAX, this::endSuspension);
        }
        remove(watcher.subscription);
        suspended.add(watcher.subscription);
      }
    }
    requestProgress();
  }

  private boolean isBehind(long revision) {
    return running.values().stream().anyMatch(watcher -> watcher.reported < revision);
  }

  private void reported(WatchMessage.Progress report) {
    long revision = report.header().revision();
    progress.reported();
    watches.noteRecovery();
    for (Watcher watcher : running.values()) {
      if (watcher.hasReceived || watcher.createdAt < revision) {
        progress.precedesReport(watcher.progressRequestsBefore);
      }
    }
    boolean coversAll = true;
    for (Watcher watcher : running.values()) {
      if (watcher.reported >= revision || watcher.subscription.isFull()) {
        continue;
      }
      if (progress.covers(watcher.progressRequestsBefore)) {
        watcher.reported = revision;
        watcher.subscription.deliver(report, 0);
      } else {
        coversAll = false;
      }
    }
    if (!coversAll) {
      requestProgress();
    } else if (reasonToLeave != null) {
      failed(reasonToLeave);
    } else {
      endSuspension();
    }
  }

  private void endSuspension() {
    suspension.cancel();
    suspended.forEach(Subscription::interrupt);
    suspended.clear();
  }

  private void forward(Link link, WatchMessage message, int bytes) {
    Watcher watcher = running.get(message.watchId());
    if (watcher == null) {
      return; // The member sent this before it read the cancellation.
    }
    Subscription subscription = watcher.subscription;
    watcher.hasReceived = true;
    if (message instanceof WatchMessage.Canceled cancelled) {
      remove(subscription); // After a compaction, a member keeps the watcher until it is cancelled.
      Reason reason = cancelled.reason();
      boolean needsToken = reason != null && discardsToken(Failure.of(link.endpoint(), reason));
      hasExpiredToken |= needsToken;
      if (needsToken || (reason == null && cancelled.compactRevision() == 0)) {
        subscription.fail(Failure.unavailable(link.endpoint() + " has cancelled the watcher"));
      } else {
        subscription.deliver(message, 0);
      }
    } else if (subscription.isFull()) {
      remove(subscription);
      subscription.overflow();
    } else {
      subscription.deliver(message, bytes);
    }
  }

  /** What the call knows of a watcher. A ping borrows the subscription whose key it watches. */
  private static final class Watcher {
    final Subscription subscription;
    final WatchRequest request;
    final boolean isPing;
    long id;
    long sentNanos;
    long progressRequestsBefore;
    long createdAt;

    /** The reader needs no report up to this revision. */
    long reported;

    boolean hasReceived;

    Watcher(Subscription subscription, WatchRequest request, boolean isPing) {
      this.subscription = subscription;
      this.request = request;
      this.isPing = isPing;
    }

    long start() {
      return request.startRevision() == 0 ? createdAt + 1 : request.startRevision();
    }
  }
}
