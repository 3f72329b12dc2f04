// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc.service;

import io.cairn.apigrpc.wire.Reply;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import java.util.concurrent.CompletionStage;

/**
 * A method with one request and one response: how to decode the request, call the store, and encode
 * the result.
 *
 * @param decoder decodes the request
 * @param invocation calls the store
 * @param encoder encodes the response; runs on the call's event loop
 */
public record UnaryMethod<Q, R>(
    Decoder<Q> decoder, Invocation<Q, R> invocation, Encoder<R> encoder) {

  /** Decodes a request. */
  @FunctionalInterface
  public interface Decoder<Q> {
    /**
     * Decodes {@code message}.
     *
     * @throws io.cairn.spi.store.MalformedMessage if it is invalid
     */
    Q decode(Bytes message);
  }

  /** Calls the store. */
  @FunctionalInterface
  public interface Invocation<Q, R> {
    /** Starts {@code request} for {@code caller}. */
    CompletionStage<? extends R> invoke(Caller caller, Q request);
  }

  /** Encodes a response. */
  @FunctionalInterface
  public interface Encoder<R> {
    /** Encodes {@code result}. */
    Reply encode(R result);
  }
}
