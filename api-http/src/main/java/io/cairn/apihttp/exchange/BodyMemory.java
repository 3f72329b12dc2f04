// SPDX-License-Identifier: Apache-2.0
package io.cairn.apihttp.exchange;

import io.cairn.apigrpc.GatewayServices;
import io.cairn.apigrpc.memory.RequestMemoryLimiter;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.memory.MemoryCharge;
import io.grpc.Status;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpUtil;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The memory for the body of one request. The memory is charged to the request's connection.
 *
 * <p>As with gRPC, a large body is read only after its client has logged in and memory has been
 * reserved for the body. So when many large requests arrive at once, they are queued instead of
 * refused. If a client stops sending while other requests are queued, the client loses its
 * reservation.
 */
@OnLane("event loop of the connection")
public final class BodyMemory {
  private static final int SMALL_BYTES = 64 * 1024;

  /** The number of copies of a body in memory: one as received, and one as an encoded request. */
  private static final int COPIES = 2;

  private final GatewayServices services;

  private final HttpResponder response;
  private final Consumer<ApiError> refuse;
  private final MemoryCharge charge;
  private final long bytes;

  /** The pending check of the client's credentials; null if none is in flight. */
  private @Nullable CompletableFuture<Optional<Status>> login;

  private RequestMemoryLimiter.@Nullable Place place;
  private @Nullable Future<?> nextCheck;
  private int size;

  /**
   * The body size at the last progress check; -1 if the body was still waiting for admission at
   * that time.
   */
  private int sizeSeen;

  /**
   * Starts tracking the memory for the body of {@code request}.
   *
   * @param bytesMax the longest body that is accepted; a body of unknown length reserves this much
   * @param refuse fails the request if there is no memory for the body
   */
  public BodyMemory(
      GatewayServices services,
      HttpRequest request,
      HttpResponder response,
      int bytesMax,
      Consumer<ApiError> refuse) {
    this.services = services;

    this.response = response;
    this.refuse = refuse;
    this.charge = response.newCharge();
    this.bytes = COPIES * Math.min(HttpUtil.getContentLength(request, (long) bytesMax), bytesMax);
  }

  /**
   * Records that {@code received} bytes have arrived and take {@code heldBytes} of memory. More
   * bytes will follow.
   */
  public void grow(int received, long heldBytes) {
    size = received;
    if (!charge.trySet(heldBytes)) {
      refuse.accept(ApiError.NO_MEMORY);
      return;
    }
    if (received <= SMALL_BYTES || place != null || login != null) {
      return;
    }
    CompletableFuture<Optional<Status>> checked =
        services.checkLogin(response.caller()).toCompletableFuture();
    if (checked.isDone()) {
      admit(checked.resultNow());
      return;
    }
    login = checked;
    response.read(false);
    var _ = checked.thenRun(() -> response.execute(this::loginChecked));
  }

  private void loginChecked() {
    CompletableFuture<Optional<Status>> checked = login;
    if (checked != null && checked.isDone()) {
      login = null;
      admit(checked.resultNow());
    }
  }

  private void admit(Optional<Status> refusal) {
    if (refusal.isPresent()) {
      refuse.accept(ApiError.of(refusal.get()));
      return;
    }
    place = services.requests().enter(bytes, () -> response.execute(() -> response.read(true)));
    if (place == null) {
      refuse.accept(ApiError.TOO_MANY_REQUESTS);
      return;
    }
    response.read(place.isTaken());
    checkLater();
  }

  /**
   * Whether the body is still waiting for the login check or for memory. Reading must stay paused
   * during that wait.
   */
  public boolean isAwaited() {
    return login != null || (place != null && !place.isTaken());
  }

  private void checkLater() {
    sizeSeen = isAwaited() ? -1 : size;
    long stalledNanos = TimeUnit.MILLISECONDS.toNanos(services.requests().stalledMillis());
    nextCheck = response.schedule(this::check, stalledNanos);
  }

  private void check() {
    if (size == sizeSeen && services.requests().isAwaited()) {
      release();
      refuse.accept(ApiError.TOO_MANY_REQUESTS);
    } else {
      checkLater();
    }
  }

  /**
   * Called when the whole body has arrived. From now on, the caller accounts for the memory of the
   * decoded request.
   */
  public void complete() {
    charge.close();
    login = null;
    if (nextCheck != null) {
      nextCheck.cancel(false);
    }
  }

  /**
   * Releases the memory that was charged to the connection, and any memory that was reserved for
   * the body.
   */
  public void release() {
    complete();
    RequestMemoryLimiter.Place reserved = place;
    if (reserved != null) {
      place = null;
      reserved.giveBack();
    }
  }
}
