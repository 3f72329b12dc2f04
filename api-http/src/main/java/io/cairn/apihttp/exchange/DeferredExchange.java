// SPDX-License-Identifier: Apache-2.0
package io.cairn.apihttp.exchange;

import io.cairn.apigrpc.Startup;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.memory.MemoryCharge;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Delays a request until the member has started, because the request needs the store. etcd also
 * accepts connections early and lets requests wait. Scripts that send requests as soon as the port
 * is open rely on this behavior.
 */
@OnLane("event loop of the connection")
public final class DeferredExchange implements Exchange {
  private final HttpResponder response;
  private final Supplier<Exchange> begin;
  private final MemoryCharge charge;
  private final Runnable stopWaiting;

  /** The part of the body that was in flight when reading was paused. */
  private final ByteBuf early = Unpooled.buffer(0);

  private boolean isBodyComplete;
  private @Nullable Exchange begun;

  /**
   * Defers a request until the member has started. If the request ends during the wait, the
   * supplier is never called.
   */
  public DeferredExchange(Startup startup, HttpResponder response, Supplier<Exchange> begin) {
    this.response = response;
    this.begin = begin;
    this.charge = response.newCharge();
    this.stopWaiting = startup.whenReady(() -> response.execute(this::proceed));
  }

  private void proceed() {
    if (response.isComplete()) {
      return;
    }
    response.read(true);
    Exchange exchange = begin.get();
    begun = exchange;
    charge.close();
    if (!response.isComplete() && !response.isWebSocket()) {
      exchange.body(early, isBodyComplete);
    }
    early.release();
  }

  @Override
  public void body(ByteBuf part, boolean last) {
    if (begun != null) {
      begun.body(part, last);
      return;
    }
    isBodyComplete = last;
    charge.set(early.writeBytes(part).capacity());
    // Resume reading once the body is complete, so that a client disconnect is noticed.
    response.read(last);
  }

  @Override
  public boolean awaitsOthers() {
    return begun == null || begun.awaitsOthers();
  }

  @Override
  public void writable() {
    if (begun != null) {
      begun.writable();
    }
  }

  @Override
  public void completed() {
    stopWaiting.run();
    if (begun != null) {
      begun.completed();
    }
  }

  @Override
  public void cancelled() {
    stopWaiting.run();
    if (begun != null) {
      begun.cancelled();
    }
  }
}
