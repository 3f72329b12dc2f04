// SPDX-License-Identifier: Apache-2.0
package io.cairn.junit;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.AuthService;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.ClusterService;
import io.cairn.spi.store.CompactRequest;
import io.cairn.spi.store.DeleteRequest;
import io.cairn.spi.store.DeleteResult;
import io.cairn.spi.store.Footprint;
import io.cairn.spi.store.HeaderResult;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.KvService;
import io.cairn.spi.store.LeaseService;
import io.cairn.spi.store.MaintenanceService;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.PutResult;
import io.cairn.spi.store.RangeAnswer;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.RangeResult;
import io.cairn.spi.store.RangeStream;
import io.cairn.spi.store.RangeUsage;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.store.StoreService;
import io.cairn.spi.store.TxnRequest;
import io.cairn.spi.store.TxnResult;
import io.cairn.spi.store.WatchMessage;
import io.cairn.spi.store.WatchRequest;
import io.cairn.spi.store.WatchService;
import io.cairn.spi.store.WatchStream;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.Lock;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A store wrapper that records requests and responses, and can make those who use it fail. The
 * underlying store may be replaced between requests.
 */
@ThreadSafe
final class RecordingStore implements StoreService {
  private final Supplier<? extends StoreService> current;
  private final Journal journal;
  private final AtomicBoolean leasesRestarted;
  private final Lock calling;
  private final KvService kv = new Kv();
  private final LeaseService lease = new Leases();
  private final Set<Stream> streams = ConcurrentHashMap.newKeySet();
  private final Set<Long> granted = ConcurrentHashMap.newKeySet();

  // The test's thread sets these, and the threads that send requests read them.
  private final AtomicBoolean losesResponse = new AtomicBoolean();
  private volatile boolean isCutOff;

  /**
   * Creates a wrapper that records requests in {@code journal}.
   *
   * @param leasesRestarted set when a lease is granted or renewed
   * @param calling a shared lock, which is held while a caller's thread runs in a kernel
   */
  RecordingStore(
      Supplier<? extends StoreService> current,
      Journal journal,
      AtomicBoolean leasesRestarted,
      Lock calling) {
    this.current =
        () -> {
          if (isCutOff) {
            throw new StoreException(new Reason.NoLeader(), "the test has cut this client off");
          }
          return current.get();
        };
    this.journal = journal;
    this.calling = calling;
    this.leasesRestarted = leasesRestarted;
  }

  /** Ends the open watches, as if their connection had been lost. */
  void cutWatches() {
    streams.forEach(Stream::cut);
  }

  /** Makes requests fail, and watches silent. */
  void cutOff() {
    isCutOff = true;
  }

  /** Ends a cut. The watches then break, and resume from their positions. */
  void reconnect() {
    if (isCutOff) {
      streams.forEach(stream -> stream.isCut = true);
      isCutOff = false;
      streams.forEach(stream -> stream.wake.run());
    }
  }

  /** Sets whether the next write fails after it has been executed. */
  void loseResponse(boolean isWanted) {
    losesResponse.set(isWanted);
  }

  /** Returns and forgets the leases that were granted through this wrapper, and not revoked. */
  List<Long> takeLeases() {
    List<Long> ids = granted.stream().sorted().toList();
    ids.forEach(granted::remove);
    return ids;
  }

  private <R> R call(Function<StoreService, R> request) {
    calling.lock();
    try {
      return request.apply(current.get());
    } finally {
      calling.unlock();
    }
  }

  private <R> CompletionStage<R> write(CompletionStage<R> response) {
    return losesResponse.getAndSet(false)
        ? response.thenApply(_ -> {
          throw new StoreException(
              new Reason.TimedOut(Reason.TimedOut.Cause.NONE), "the test has dropped the response");
        })
        : response;
  }

  @Override
  public KvService kv() {
    return kv;
  }

  @Override
  public WatchService watch() {
    return Stream::new;
  }

  @Override
  public LeaseService lease() {
    return lease;
  }

  @Override
  public ClusterService cluster() {
    return current.get().cluster();
  }

  @Override
  public MaintenanceService maintenance() {
    return current.get().maintenance();
  }

  @Override
  public AuthService auth() {
    return current.get().auth();
  }

  private final class Kv implements KvService {
    @Override
    public CompletionStage<RangeResult> range(Caller caller, RangeRequest request) {
      return journal.request(
          RequestText.of(request),
          call(store -> store.kv().range(caller, request)),
          RequestText::ofResponse);
    }

    @Override
    public CompletionStage<? extends RangeAnswer> rangeOfAnyLength(
        Caller caller, RangeRequest request) {
      return journal.request(
          RequestText.of(request),
          call(store -> store.kv().rangeOfAnyLength(caller, request)),
          RequestText::ofResponse);
    }

    @Override
    public CompletionStage<RangeStream> rangeStream(Caller caller, RangeRequest request) {
      return journal.request(
          RequestText.of(request),
          call(store -> store.kv().rangeStream(caller, request)),
          _ -> "streamed");
    }

    @Override
    public CompletionStage<RangeUsage> usage(Caller caller, RangeUsage.Request request) {
      return call(store -> store.kv().usage(caller, request));
    }

    @Override
    public CompletionStage<Footprint> usage(Caller caller, Footprint.Request request) {
      return call(store -> store.kv().usage(caller, request));
    }

    @Override
    public CompletionStage<PutResult> put(Caller caller, PutRequest request) {
      return journal.request(
          RequestText.of(request),
          write(call(store -> store.kv().put(caller, request))),
          RequestText::ofResult);
    }

    @Override
    public CompletionStage<DeleteResult> delete(Caller caller, DeleteRequest request) {
      return journal.request(
          RequestText.of(request),
          write(call(store -> store.kv().delete(caller, request))),
          RequestText::ofResult);
    }

    @Override
    public CompletionStage<TxnResult> txn(Caller caller, TxnRequest request) {
      CompletionStage<TxnResult> response = call(store -> store.kv().txn(caller, request));
      boolean isRead =
          request.success().stream().allMatch(RangeRequest.class::isInstance)
              && request.failure().stream().allMatch(RangeRequest.class::isInstance);
      return journal.request(
          RequestText.of(request), isRead ? response : write(response), RequestText::ofResult);
    }

    @Override
    public CompletionStage<HeaderResult> compact(Caller caller, CompactRequest request) {
      return journal.request(
          "compact at revision " + request.revision(),
          call(store -> store.kv().compact(caller, request)),
          _ -> "done");
    }

    @Override
    public int txnElementsMax() {
      return current.get().kv().txnElementsMax();
    }
  }

  private final class Leases implements LeaseService {
    @Override
    public CompletionStage<Granted> grant(Caller caller, long id, long ttlSeconds) {
      leasesRestarted.set(true);
      return journal.request(
          "grant a lease of " + ttlSeconds + " s",
          call(store -> store.lease().grant(caller, id, ttlSeconds)).thenApply(this::remember),
          lease -> RequestText.lease(lease.id()) + " for " + lease.ttlSeconds() + " s");
    }

    private Granted remember(Granted lease) {
      granted.add(lease.id());
      return lease;
    }

    @Override
    public CompletionStage<HeaderResult> revoke(Caller caller, long id) {
      return journal.request(
          "revoke lease " + RequestText.lease(id),
          current
              .get()
              .lease()
              .revoke(caller, id)
              .whenComplete((result, _) -> {
                if (result != null) {
                  granted.remove(id);
                }
              }),
          _ -> "done");
    }

    @Override
    public CompletionStage<KeptAlive> keepAlive(Caller caller, long id) {
      return renewed(id, call(store -> store.lease().keepAlive(caller, id)));
    }

    private CompletionStage<KeptAlive> renewed(long id, CompletionStage<KeptAlive> response) {
      leasesRestarted.set(true);
      return journal.request(
          "renew lease " + RequestText.lease(id),
          response,
          kept -> kept.ttlSeconds() == 0 ? "lease not found" : "for " + kept.ttlSeconds() + " s");
    }

    @Override
    public Renewals open(Caller caller, Consumer<Reason> end) {
      Renewals renewals = call(store -> store.lease().open(caller, end));
      return new Renewals() {
        @Override
        public CompletionStage<KeptAlive> keepAlive(long id) {
          return renewed(id, renewals.keepAlive(id));
        }

        @Override
        public void close() {
          renewals.close();
        }
      };
    }

    @Override
    public CompletionStage<TimeToLive> timeToLive(Caller caller, long id, boolean keys) {
      return journal.request(
          "get the TTL of lease " + RequestText.lease(id),
          call(store -> store.lease().timeToLive(caller, id, keys)),
          left -> left.ttlSeconds() < 0 ? "lease not found" : left.ttlSeconds() + " s");
    }

    @Override
    public CompletionStage<io.cairn.spi.store.LeaseService.Leases> list(Caller caller) {
      return call(store -> store.lease().list(caller));
    }
  }

  /** One watch stream. Except for {@link #cut}, its methods are called by one thread at a time. */
  private final class Stream implements WatchStream {
    private final Runnable wake;
    private final WatchStream stream;
    // Written by the test's thread, read by the stream's thread.
    private volatile boolean isCut;

    private Stream(Caller caller, Runnable wake) {
      this.wake = wake;
      this.stream = current.get().watch().open(caller, wake);
      streams.add(this);
    }

    private void cut() {
      isCut = true;
      wake.run();
    }

    @Override
    public void create(WatchRequest request) {
      journal.note(
          "watch "
              + RequestText.of(new KeyRange(request.key(), request.rangeEnd()))
              + (request.startRevision() > 0 ? " from revision " + request.startRevision() : ""));
      stream.create(request);
    }

    @Override
    public void cancel(long watchId) {
      stream.cancel(watchId);
    }

    @Override
    public void requestProgress() {
      stream.requestProgress();
    }

    @Override
    public @Nullable WatchMessage next() {
      if (isCutOff) {
        return null;
      }
      if (isCut) {
        throw new StoreException(new Reason.Stopped());
      }
      WatchMessage message;
      calling.lock();
      try {
        message = stream.next();
      } finally {
        calling.unlock();
      }
      String text = message == null ? "" : RequestText.ofMessage(message);
      if (!text.isEmpty()) {
        journal.note(text);
      }
      return message;
    }

    @Override
    public CompletionStage<List<Bytes>> readAgain() {
      return stream.readAgain();
    }

    @Override
    public void close() {
      streams.remove(this);
      stream.close();
    }
  }

  @Override
  public boolean isServing() {
    return current.get().isServing();
  }

  @Override
  public CompletionStage<Bytes> inspect(Caller caller, Bytes request) {
    return current.get().inspect(caller, request);
  }
}
