// SPDX-License-Identifier: Apache-2.0
package io.cairn.grpctls;

import io.netty.channel.IoHandle;
import io.netty.channel.IoHandler;
import io.netty.channel.IoHandlerContext;
import io.netty.channel.IoOps;
import io.netty.channel.IoRegistration;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollIoOps;
import io.netty.util.concurrent.ThreadAwareExecutor;

/**
 * Netty's epoll handler, corrected for connections that the other side has half-closed.
 *
 * <p>Such a connection may await no event. Netty then removes it from the epoll set, and fails when
 * a later write has to wait. This handler keeps the connection in the set.
 */
public final class EpollHandler implements IoHandler {
  private final IoHandler netty;

  /** Creates the handler of the event loop {@code executor}. */
  public EpollHandler(ThreadAwareExecutor executor) {
    this.netty = EpollIoHandler.newFactory().newHandler(executor);
  }

  @Override
  public IoRegistration register(IoHandle handle) throws Exception {
    return new Registration(netty.register(handle));
  }

  @Override
  public void initialize() {
    netty.initialize();
  }

  @Override
  public int run(IoHandlerContext context) {
    return netty.run(context);
  }

  @Override
  public void wakeup() {
    netty.wakeup();
  }

  @Override
  public void prepareToDestroy() {
    netty.prepareToDestroy();
  }

  @Override
  public void destroy() {
    netty.destroy();
  }

  @Override
  public boolean isCompatible(Class<? extends IoHandle> type) {
    return netty.isCompatible(type);
  }

  private record Registration(IoRegistration netty) implements IoRegistration {
    /** A hang-up is always reported. With an edge trigger, it does not keep the loop busy. */
    @Override
    public long submit(IoOps events) {
      return netty.submit(EpollIoOps.NONE.equals(events) ? EpollIoOps.EPOLLET : events);
    }

    @Override
    @SuppressWarnings("TypeParameterUnusedInFormals") // Netty declares it so.
    public <T> T attachment() {
      return netty.attachment();
    }

    @Override
    public boolean isValid() {
      return netty.isValid();
    }

    @Override
    public boolean cancel() {
      return netty.cancel();
    }
  }
}
