// SPDX-License-Identifier: Apache-2.0
package io.cairn.client.remote;

import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.FieldReader;
import io.cairn.spi.store.Reason;
import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ClientStreamTracer;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** A connection to one member. */
@OnLane("cairn-client-io")
final class Link {
  private static final Metadata.Key<String> TOKEN =
      Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);
  private static final Metadata.Key<String> REQUIRE_LEADER =
      Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

  private final Endpoint endpoint;
  private final ManagedChannel channel;
  private long receivedBytes;
  private boolean isProbed;
  private long clusterId;
  private Traits traits = Traits.UNKNOWN;

  Link(Endpoint endpoint, ManagedChannel channel) {
    this.endpoint = endpoint;
    this.channel = channel;
  }

  Endpoint endpoint() {
    return endpoint;
  }

  ManagedChannel channel() {
    return channel;
  }

  Traits traits() {
    return traits;
  }

  void learn(Traits known) {
    traits = known;
  }

  /** The cluster that responded to the last probe; 0 if that is unknown, as with etcd's proxy. */
  long clusterId() {
    return clusterId;
  }

  void setClusterId(long id) {
    clusterId = id;
  }

  /** Whether the member owes the response to a probe. */
  boolean isProbed() {
    return isProbed;
  }

  void setProbed(boolean isPending) {
    isProbed = isPending;
  }

  /** The bytes of all responses, including those that have arrived only in part. */
  long receivedBytes() {
    return receivedBytes;
  }

  /**
   * Returns the headers of a call. A member without a leader refuses such a call at once, so that
   * even a write can go elsewhere.
   */
  static Metadata headers(String token) {
    Metadata headers = new Metadata();
    headers.put(REQUIRE_LEADER, "true");
    if (!token.isEmpty()) {
      headers.put(TOKEN, token);
    }
    return headers;
  }

  /** Starts a call, and asks for its first response. */
  Call start(
      Rpc rpc,
      Metadata headers,
      CallOptions options,
      Consumer<FieldReader> onResponse,
      BiConsumer<Call, Status> onClose) {
    Call call = new Call(rpc, options);
    call.grpc.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(Bytes message) {
            if (!call.isCancelled) {
              onResponse.accept(new FieldReader(message));
            }
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            if (!call.isCancelled) {
              onClose.accept(call, status);
            }
          }
        },
        headers);
    call.requestResponse();
    return call;
  }

  /** A gRPC call that knows whether it has reached the transport. */
  final class Call extends ClientStreamTracer.Factory {
    private final ClientCall<Bytes, Bytes> grpc;
    private final Rpc rpc;
    private boolean isCancelled;
    private long heardNanos = System.nanoTime();

    // gRPC does not promise on which thread it calls a tracer. The loop reads this after the call.
    private volatile boolean mayBeSent;

    private Call(Rpc rpc, CallOptions options) {
      this.rpc = rpc;
      grpc =
          channel.newCall(
              rpc.method(),
              options
                  .withStreamTracerFactory(this)
                  .withMaxInboundMessageSize(rpc.responseBytesMax()));
    }

    Link link() {
      return Link.this;
    }

    void send(Bytes request) {
      grpc.sendMessage(request);
    }

    void sendLast(Bytes request) {
      grpc.sendMessage(request);
      grpc.halfClose();
    }

    void requestResponse() {
      grpc.request(1);
    }

    /** Ends the call. No callback follows. */
    void cancel() {
      isCancelled = true;
      grpc.cancel("the client has ended the call", null);
      // After a connection has broken, gRPC frees the unread responses only by delivering them.
      grpc.request(Integer.MAX_VALUE);
    }

    /** The time since a byte has arrived for this call. */
    long silentNanos() {
      return System.nanoTime() - heardNanos;
    }

    Failure failure(Status status) {
      if (String.valueOf(status.getDescription())
          .contains("exceeds maximum size " + rpc.responseBytesMax() + ":")) {
        return Failure.of(endpoint, new Reason.AnswerTooLarge());
      }

      // A stream exceeds such a limit with all its requests together, and can be opened again.
      if (rpc.method().getType().clientSendsOneMessage()
          && String.valueOf(status.getDescription()).contains("HTTP status code 413")) {
        return new Failure(
            Failure.Kind.FINAL,
            new Reason.RequestTooLarge(),
            "the proxy at "
                + endpoint
                + " refuses a request of this size (RequestTooLarge); raise its limit, such as"
                + " client_max_body_size of nginx");
      }

      return Failure.of(endpoint, status, mayBeSent);
    }

    @Override
    public ClientStreamTracer newClientStreamTracer(
        ClientStreamTracer.StreamInfo info, Metadata headers) {
      // gRPC creates a further stream only if HTTP/2 proves that the last one was not processed.
      mayBeSent = false;
      return new ClientStreamTracer() {
        @Override
        public void streamCreated(Attributes transport, Metadata sent) {
          mayBeSent = true;
        }

        @Override
        public void inboundWireSize(long bytes) {
          receivedBytes += bytes;
          heardNanos = System.nanoTime();
        }
      };
    }
  }
}
