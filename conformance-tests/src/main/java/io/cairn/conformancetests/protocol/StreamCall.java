// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.protocol;

import io.grpc.Status;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A streaming call whose responses the test's thread reads one at a time.
 *
 * @param <Q> the requests
 * @param <R> the responses
 */
public final class StreamCall<Q, R> implements AutoCloseable {
  private sealed interface Step<R> {
    record Message<R>(R message) implements Step<R> {}

    record Over<R>(Status status) implements Step<R> {}
  }

  // The events of the stream. Flow control bounds this queue: the test requests at most {@code
  // aheadMax} messages in advance.
  private final BlockingQueue<Step<R>> steps = new LinkedBlockingQueue<>();
  private final Observer observer;
  private final Duration timeout;

  private StreamCall(int aheadMax, Duration timeout) {
    this.observer = new Observer(aheadMax);
    this.timeout = timeout;
  }

  /**
   * Starts a call with client streaming.
   *
   * @param aheadMax how many messages the server may send ahead of the test's reads
   */
  static <Q, R> StreamCall<Q, R> open(
      int aheadMax, Duration timeout, Function<StreamObserver<R>, StreamObserver<Q>> call) {
    StreamCall<Q, R> stream = new StreamCall<>(aheadMax, timeout);
    var _ = call.apply(stream.observer);
    return stream;
  }

  /** Starts a server-streaming call. The {@code call} argument must send the request. */
  static <Q, R> StreamCall<Q, R> observe(Duration timeout, Consumer<StreamObserver<R>> call) {
    StreamCall<Q, R> stream = new StreamCall<>(1, timeout);
    call.accept(stream.observer);
    return stream;
  }

  /** Sends a message. */
  public void send(Q message) {
    observer.call().onNext(message);
  }

  /** Ends the client's side of the stream. */
  public void halfClose() {
    observer.call().onCompleted();
  }

  /** Returns the next message. The test fails on a timeout, or if the stream has ended. */
  public R next() {
    return within(timeout)
        .orElseThrow(() -> new AssertionError("no message within " + timeout.toMillis() + " ms"));
  }

  /**
   * Returns the next message, if one arrives within {@code max}. The test fails if the stream has
   * ended.
   */
  public Optional<R> within(Duration max) {
    Step<R> step = step(max);
    return switch (step) {
      case null -> Optional.empty();
      case Step.Message<R>(R message) -> {
        observer.call().request(1);
        yield Optional.of(message);
      }
      case Step.Over<R>(Status status) -> {
        steps.add(step); // Put the status back, so that later calls get it too.
        throw new AssertionError("the stream has ended: " + status);
      }
    };
  }

  /**
   * Waits for the stream to end, and returns its status. The test fails on a timeout, or if a
   * message arrives instead.
   */
  public Status end() {
    Step<R> step = step(timeout);
    return switch (step) {
      case null -> throw new AssertionError("the stream has not ended");
      case Step.Message<R>(R message) ->
          throw new AssertionError("expected the end of the stream, but received " + message);
      case Step.Over<R>(Status status) -> status;
    };
  }

  private @Nullable Step<R> step(Duration max) {
    try {
      return steps.poll(max.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while a stream was read", e);
    }
  }

  @Override
  public void close() {
    observer.call().cancel("the test is over", null);
  }

  private final class Observer implements ClientResponseObserver<Q, R> {
    private final int aheadMax;
    private @Nullable ClientCallStreamObserver<Q> call;

    Observer(int aheadMax) {
      this.aheadMax = aheadMax;
    }

    ClientCallStreamObserver<Q> call() {
      if (call == null) {
        throw new IllegalStateException("the call has not started");
      }
      return call;
    }

    @Override
    public void beforeStart(ClientCallStreamObserver<Q> requests) {
      call = requests;
      requests.disableAutoRequestWithInitial(aheadMax);
    }

    @Override
    public void onNext(R message) {
      steps.add(new Step.Message<>(message));
    }

    @Override
    public void onError(Throwable failure) {
      steps.add(new Step.Over<>(Status.fromThrowable(failure)));
    }

    @Override
    public void onCompleted() {
      steps.add(new Step.Over<>(Status.OK));
    }
  }
}
