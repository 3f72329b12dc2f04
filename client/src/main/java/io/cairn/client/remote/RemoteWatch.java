// SPDX-License-Identifier: Apache-2.0
package io.cairn.client.remote;

import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.FieldReader;
import io.cairn.spi.store.FieldWriter;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.ResponseHeader;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.store.WatchMessage;
import io.cairn.spi.store.WatchRequest;
import io.cairn.spi.store.WatchStream;
import io.grpc.MethodDescriptor;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The messages of the service Watch. The stream begins with its first watcher, and fails when the
 * client leaves its member.
 */
@OnLane("caller")
final class RemoteWatch implements WatchStream {
  static final Rpc WATCH = Rpc.of("Watch/Watch", MethodDescriptor.MethodType.BIDI_STREAMING, true);
  private static final int NO_PUT = 0;
  private static final int NO_DELETE = 1;

  private final Connection connection;
  private final Runnable wake;
  private @Nullable StreamExchange<WatchMessage> stream;

  RemoteWatch(Connection connection, Runnable wake) {
    this.connection = connection;
    this.wake = wake;
  }

  static FieldWriter creation(WatchRequest watch, long id, boolean wantsFragments) {
    FieldWriter request =
        new FieldWriter()
            .bytes(1, watch.key())
            .bytes(2, watch.rangeEnd())
            .number(3, watch.startRevision())
            .flag(4, watch.progressNotify())
            .flag(6, watch.prevKv())
            .number(7, id)
            .flag(8, wantsFragments);
    if (watch.noPut()) {
      request.explicitNumber(5, NO_PUT);
    }
    if (watch.noDelete()) {
      request.explicitNumber(5, NO_DELETE);
    }
    return new FieldWriter().message(1, request);
  }

  static FieldWriter cancellation(long id) {
    return new FieldWriter().message(2, new FieldWriter().number(1, id));
  }

  static FieldWriter progress() {
    return new FieldWriter().message(3, new FieldWriter());
  }

  @Override
  public void create(WatchRequest watch) {
    if (stream == null) {
      stream =
          new StreamExchange<>(connection, WATCH, RemoteWatch::decode, RemoteWatch::refusal, wake);
      stream.start();
    }
    write(creation(watch, watch.watchId(), watch.fragment()));
  }

  @Override
  public void cancel(long watchId) {
    write(cancellation(watchId));
  }

  @Override
  public void requestProgress() {
    write(progress());
  }

  @Override
  public @Nullable WatchMessage next() {
    return stream == null ? null : stream.poll();
  }

  @Override
  public void close() {
    if (stream != null) {
      stream.close();
    }
  }

  private void write(FieldWriter request) {
    if (stream != null) {
      stream.write(request);
    }
  }

  static WatchMessage decode(FieldReader response) {
    ResponseHeader header = response.header();
    long id = response.number(2);
    List<Bytes> events = response.events();
    if (!events.isEmpty()) {
      return new WatchMessage.Events(header, id, events, response.flag(7));
    }
    boolean isCreated = response.flag(3);
    boolean isCancelled = response.flag(4);
    long compactRevision = response.number(5);
    String text = response.string(6);
    if (isCreated) {
      return isCancelled
          ? new WatchMessage.Refused(header, Reasons.ofWatcher(text))
          : new WatchMessage.Created(header, id);
    }
    if (isCancelled || compactRevision != 0) {
      return new WatchMessage.Canceled(
          header,
          id,
          compactRevision,
          text.isEmpty() || compactRevision != 0 ? null : Reasons.ofWatcher(text));
    }
    return new WatchMessage.Progress(header, id);
  }

  private static @Nullable Reason refusal(WatchMessage message) {
    return switch (message) {
      case WatchMessage.Refused refused -> refused.reason();
      case WatchMessage.Canceled cancelled -> cancelled.reason();
      default -> null;
    };
  }

  @Override
  public CompletionStage<List<Bytes>> readAgain() {
    return CompletableFuture.failedStage(new StoreException(new Reason.Stopped()));
  }
}
