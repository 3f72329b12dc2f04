// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc.call;

import static io.cairn.races.Threads.awaitIdle;
import static io.cairn.races.Threads.together;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.apigrpc.memory.RequestMemoryLimiter;
import io.cairn.apigrpc.memory.ResponseMemoryLimiter;
import io.cairn.apigrpc.memory.WatchMemoryLimiter;
import io.cairn.apigrpc.metrics.CallMetrics;
import io.cairn.apigrpc.wire.Reply;
import io.cairn.races.RaceTest;
import io.cairn.races.Threads;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.tracing.RequestTracer;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.netty.util.concurrent.Ticker;
import java.io.InputStream;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

final class LoopQueueRaces {
  private static final int CAPACITY = 1 << 20;

  private final ResponseMemoryLimiter responses = new ResponseMemoryLimiter(CAPACITY, 1000);
  private final CallEnvironment environment =
      new CallEnvironment(
          Threads.LOG,
          CAPACITY,
          new RequestMemoryLimiter(CAPACITY, 1000),
          responses,
          new WatchMemoryLimiter(CAPACITY, Ticker.systemTicker()),
          new CallMetrics(false),
          RequestTracer.OFF);

  @RaceTest
  void everyQueuedCallRunsOnceAndCanBeQueuedAgainAtOnce(Threads threads) {
    LoopQueue queue = bind(threads);
    Call first = new Call();
    Call second = new Call();
    Consumer<Call> deliverTwice =
        call -> {
          queue.add(call);
          call.deliveries.acquireUninterruptibly();
          queue.add(call);
        };

    together(() -> deliverTwice.accept(first), () -> deliverTwice.accept(second));
    awaitIdle();

    assertThat(List.of(first, second)).allMatch(call -> call.deliveries.availablePermits() == 1);
  }

  @RaceTest
  void cancelledCallReleasesWhatALaneTakesMeanwhile(Threads threads) {
    LoopQueue queue = bind(threads);
    Call call = new Call();
    AtomicInteger ends = new AtomicInteger();

    together(
        call::onCancel, () -> call.onEnd(ends::incrementAndGet), () -> call.room().take(CAPACITY));

    assertThat(ends).hasValue(1);
    assertThat(responses.open(queue.loop()).take(CAPACITY)).isTrue();
  }

  private static LoopQueue bind(Threads threads) {
    LoopQueue queue = new LoopQueue(threads.eventLoop());
    queue.bind();
    return queue;
  }

  private final class Call extends EventLoopCall {
    private final Semaphore deliveries = new Semaphore(0);

    Call() {
      super(LoopQueueRaces.this.environment, new Unconnected(), new Metadata());
    }

    @Override
    public void takeDelivery() {
      deliveries.release();
    }

    @Override
    public void receive(Bytes message) {}

    @Override
    public void halfClosed() {}

    @Override
    public void proceed() {}

    @Override
    public void release() {}
  }

  private final class Unconnected extends ServerCall<Bytes, Reply> {
    @Override
    public MethodDescriptor<Bytes, Reply> getMethodDescriptor() {
      return MethodDescriptor.<Bytes, Reply>newBuilder(new Unused<>(), new Unused<>())
          .setFullMethodName("s/m")
          .setType(MethodType.UNARY)
          .setSchemaDescriptor(environment.metrics().of("s", "m", MethodType.UNARY))
          .build();
    }

    @Override
    public void request(int messages) {}

    @Override
    public void sendHeaders(Metadata headers) {}

    @Override
    public void sendMessage(Reply message) {}

    @Override
    public void close(Status status, Metadata trailers) {}

    @Override
    public boolean isCancelled() {
      return false;
    }
  }

  private static final class Unused<T> implements MethodDescriptor.Marshaller<T> {
    @Override
    public InputStream stream(T value) {
      throw new AssertionError("no message is sent");
    }

    @Override
    public T parse(InputStream stream) {
      throw new AssertionError("no message is received");
    }
  }
}
