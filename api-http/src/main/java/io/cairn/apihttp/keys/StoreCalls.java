// SPDX-License-Identifier: Apache-2.0
package io.cairn.apihttp.keys;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.cairn.apigrpc.GatewayServices;
import io.cairn.apigrpc.call.RequestMetadata;
import io.cairn.apigrpc.call.ResponseClient;
import io.cairn.apigrpc.wire.Reply;
import io.cairn.apihttp.exchange.ApiError;
import io.cairn.apihttp.exchange.Exchange;
import io.cairn.apihttp.exchange.GatewayHeaders;
import io.cairn.apihttp.exchange.HttpResponder;
import io.cairn.apiprotos.etcdserverpb.RangeRequest;
import io.cairn.apiprotos.etcdserverpb.RangeResponse;
import io.cairn.apiprotos.etcdserverpb.TxnRequest;
import io.cairn.apiprotos.etcdserverpb.TxnResponse;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.memory.MemoryCharge;
import io.cairn.spi.store.Bytes;
import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http.HttpRequest;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Makes the API calls that are needed to serve one HTTP request. All calls are unary, and are made
 * on behalf of the HTTP client.
 */
@OnLane("event loop of the connection")
final class StoreCalls implements Exchange {
  /**
   * The size limit of a response. Three copies of each response are held in memory: the encoded
   * bytes, the parsed message, and the text.
   */
  private static final int RESPONSE_BYTES_MAX = 8 << 20;

  private final GatewayServices services;
  private final MemoryCharge requestCharge;
  private final Metadata metadata;
  private final Attributes attributes;
  private final HttpResponder response;
  private final Set<Call<?>> running = new LinkedHashSet<>();

  /** The completed calls whose results may still be held in memory for the HTTP response. */
  private final List<Call<?>> responded = new ArrayList<>();

  private boolean completed;

  /** Whether the last call failed because of the size of its response. */
  private boolean wasTooLarge;

  StoreCalls(GatewayServices services, HttpRequest request, HttpResponder response) {
    this.services = services;
    this.response = response;
    this.requestCharge = response.newCharge();
    this.metadata = GatewayHeaders.metadataOf(request);
    this.attributes = response.attributes();
  }

  /**
   * The size limit of a response. It is at least the request limit, so that every value that can be
   * written can also be read.
   */
  private int responseBytesMax() {
    return Math.max(RESPONSE_BYTES_MAX, services.messageBytesMax());
  }

  /**
   * Makes a call.
   *
   * @param method the full name of the method
   * @param response any message of the response's type
   * @return the response, or an {@link ApiError.Failure}; completed on the event loop
   */
  <T extends Message> CompletableFuture<T> call(String method, Message request, T response) {
    return call(method, request, response, attributes);
  }

  /** Makes a call that cleans up after this request, even if the client has abandoned it. */
  void cleanUp(String method, Message request, Message response) {
    Attributes detached = attributes.toBuilder().discard(RequestMetadata.ABANDONED).build();
    var _ = call(method, request, response, detached);
  }

  private <T extends Message> CompletableFuture<T> call(
      String method, Message request, T response, Attributes connection) {
    ServerMethodDefinition<Bytes, Reply> definition = services.methodWithWholeResponse(method);
    if (definition == null) {
      throw new IllegalArgumentException("no method '" + method + "'");
    }
    wasTooLarge = false;
    // A call that revokes a lease can start after the HTTP request has completed. Do not charge
    // memory for such a call, because the charge would never be released.
    if (!completed && !requestCharge.tryAdd(2L * request.getSerializedSize())) {
      return CompletableFuture.failedFuture(new ApiError.Failure(ApiError.NO_MEMORY));
    }
    Call<T> call = new Call<>(definition, response, connection);
    running.add(call);
    call.start(Bytes.of(request.toByteArray()), metadata);
    return call.result;
  }

  CompletableFuture<RangeResponse> range(RangeRequest request) {
    return call("etcdserverpb.KV/Range", request, RangeResponse.getDefaultInstance());
  }

  /** Reads the first keys of a range: fewer than its limit, if that many are too large. */
  CompletableFuture<RangeResponse> page(RangeRequest request) {
    return range(request)
        .exceptionallyCompose(failure -> {
          if (!wasTooLarge || completed || request.getLimit() <= 1) {
            return CompletableFuture.failedFuture(failure);
          }
          releaseResults();
          return page(request.toBuilder().setLimit(Math.ceilDiv(request.getLimit(), 4)).build());
        });
  }

  CompletableFuture<TxnResponse> txn(TxnRequest request) {
    return call("etcdserverpb.KV/Txn", request, TxnResponse.getDefaultInstance());
  }

  @Override
  public void body(ByteBuf part, boolean last) {
    // Reads and deletions have no body. KeyWrite takes the body of a PUT.
  }

  /**
   * Called when the response has been written. At that point the results are no longer in memory.
   */
  @Override
  public void completed() {
    completed = true;
    releaseResults();
  }

  /** Releases the memory of earlier results, for which the next call might otherwise wait. */
  void releaseResults() {
    responded.forEach(call -> call.listener.onComplete());
    responded.clear();
  }

  /** Cancels the calls in flight after the client has disconnected. */
  @Override
  public void cancelled() {
    List.copyOf(running).forEach(Call::cancel);
    completed();
  }

  private final class Call<T extends Message> extends ServerCall<Bytes, Reply>
      implements ResponseClient {
    private final ServerMethodDefinition<Bytes, Reply> definition;
    private final T prototype;
    private final Attributes connection;
    private final CompletableFuture<T> result = new CompletableFuture<>();
    private Listener<Bytes> listener = new Listener<>() {};
    private T reply;
    private @Nullable ApiError tooLarge;
    private boolean cancelled;

    private Call(
        ServerMethodDefinition<Bytes, Reply> definition, T prototype, Attributes connection) {
      this.connection = connection;
      this.definition = definition;
      this.prototype = prototype;
      this.reply = prototype;
    }

    private void start(Bytes request, Metadata metadata) {
      listener = GatewayServices.begin(definition, this, metadata);
      listener.onMessage(request);
      listener.onHalfClose();
    }

    private void cancel() {
      cancelled = true;
      running.remove(this);
      listener.onCancel();
    }

    @Override
    public void request(int count) {
      // There is nothing to do here. The call's single request is delivered regardless of flow
      // control.
    }

    @Override
    public void sendHeaders(Metadata headers) {
      // Ignore the gRPC response headers, because the HTTP client does not need them.
    }

    @Override
    public void sendMessage(Reply message) {
      if (message.size() > responseBytesMax()) {
        tooLarge = ApiError.responseTooLarge(message.size(), responseBytesMax());
        return;
      }
      try {
        @SuppressWarnings("unchecked") // A message's parser makes messages of its own type.
        T parsed = (T) prototype.getParserForType().parseFrom(message.toByteArray());
        reply = parsed;
      } catch (InvalidProtocolBufferException e) {
        throw new IllegalStateException("the store sent a malformed response", e);
      }
    }

    @Override
    public void close(Status status, Metadata trailers) {
      if (running.remove(this)) {
        if (completed) {
          listener.onComplete();
        } else {
          responded.add(this);
        }
        wasTooLarge = tooLarge != null || ApiError.of(status).equals(ApiError.RESPONSES_EXHAUSTED);
        if (tooLarge != null) {
          result.completeExceptionally(new ApiError.Failure(tooLarge));
        } else if (status.isOk()) {
          result.complete(reply);
        } else {
          result.completeExceptionally(new ApiError.Failure(ApiError.of(status)));
        }
      }
    }

    @Override
    public boolean isReady() {
      return running.contains(this);
    }

    @Override
    public long takenBytes() {
      return response.takenBytes();
    }

    @Override
    public void cutOff() {
      response.cutOff();
    }

    @Override
    public Attributes getAttributes() {
      return connection;
    }

    @Override
    public boolean isCancelled() {
      return cancelled;
    }

    @Override
    public MethodDescriptor<Bytes, Reply> getMethodDescriptor() {
      return definition.getMethodDescriptor();
    }
  }
}
