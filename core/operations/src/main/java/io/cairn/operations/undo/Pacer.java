// SPDX-License-Identifier: Apache-2.0
package io.cairn.operations.undo;

import io.cairn.environment.Printable;
import io.cairn.operations.ToolException;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.Refusal;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Sends requests concurrently, and repeats those that fail for a passing cause, such as a rate
 * limit or an election. Each such failure halves the number in flight, and each success raises it.
 */
@OnLane("caller")
public final class Pacer {
  private static final Duration PAUSE = Duration.ofMillis(250);

  /** A policy may refuse for ever with the code of a rate limit. */
  private static final Duration STALL_MAX = Duration.ofMinutes(2);

  /** Takes the response to a request, and throws its failure unless that settles the item. */
  @FunctionalInterface
  interface Receiver<T, R> {
    void receive(T item, CompletionStage<R> response) throws ToolException;
  }

  private final int windowMax;
  private final Consumer<String> notices;
  private int window = 16;
  private boolean hasWaited;

  public Pacer(int windowMax, Consumer<String> notices) {
    this.windowMax = windowMax;
    this.notices = notices;
  }

  /** The number of requests that may be in flight. */
  int window() {
    return window;
  }

  /** Settles all items. Even if it fails, it first receives the responses that are in flight. */
  <T, R> void send(
      Collection<T> items, Function<T, CompletionStage<R>> request, Receiver<T, R> receiver)
      throws ToolException {
    Deque<T> due = new ArrayDeque<>(items);
    for (long progressNanos = System.nanoTime(); !due.isEmpty(); ) {
      List<Map.Entry<T, CompletionStage<R>>> sent = new ArrayList<>();
      while (!due.isEmpty() && sent.size() < window) {
        T item = due.remove();
        sent.add(Map.entry(item, request.apply(item)));
      }
      ToolException failure = null;
      for (var each : sent) {
        try {
          receiver.receive(each.getKey(), each.getValue());
          progressNanos = System.nanoTime();
        } catch (ToolException e) {
          failure = failure == null || passes(failure) ? e : failure;
          due.add(each.getKey());
        }
      }
      if (failure == null) {
        window = Math.min(windowMax, window + 1 + sent.size() / 4);
      } else if (passes(failure) && System.nanoTime() - progressNanos < STALL_MAX.toNanos()) {
        window = Math.max(1, window / 2);
        pause(failure);
      } else {
        throw failure;
      }
    }
  }

  private static boolean passes(ToolException failure) {
    return switch (failure.refusal()) {
      case Reason.NoLeader _,
          Reason.LeaderChanged _,
          Reason.TimedOut _,
          Reason.TooManyRequests _,
          Reason.ResponsesExhausted _,
          Reason.ClientMemoryExhausted _ ->
          true;
      case Reason.Refused(Refusal code, String _) ->
          code == Refusal.RESOURCE_EXHAUSTED || code == Refusal.UNAVAILABLE;
      case null, default -> false;
    };
  }

  private void pause(ToolException cause) throws ToolException {
    if (!hasWaited) {
      hasWaited = true;
      notices.accept(
          "Waiting, and trying again: " + Printable.of(String.valueOf(cause.getMessage())));
    }
    try {
      Thread.sleep(PAUSE);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ToolException("the command was interrupted", e);
    }
  }
}
