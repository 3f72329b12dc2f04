// SPDX-License-Identifier: Apache-2.0
package io.cairn.apihttp.keys;

import com.google.protobuf.ByteString;
import io.cairn.apigrpc.GatewayServices;
import io.cairn.apihttp.exchange.ApiError;
import io.cairn.apihttp.exchange.BodyMemory;
import io.cairn.apihttp.exchange.Exchange;
import io.cairn.apihttp.exchange.HttpResponder;
import io.cairn.apiprotos.etcdserverpb.LeaseGrantRequest;
import io.cairn.apiprotos.etcdserverpb.LeaseGrantResponse;
import io.cairn.apiprotos.etcdserverpb.LeaseRevokeRequest;
import io.cairn.apiprotos.etcdserverpb.LeaseRevokeResponse;
import io.cairn.apiprotos.etcdserverpb.PutRequest;
import io.cairn.apiprotos.etcdserverpb.RequestOp;
import io.cairn.apiprotos.etcdserverpb.TxnResponse;
import io.cairn.spi.environment.OnLane;
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.concurrent.CompletableFuture;

/**
 * Sets a key to the body of a {@code PUT}. The key expires if the query has a {@code ttl}
 * parameter.
 */
@OnLane("event loop of the connection")
final class KeyWrite implements Exchange {
  private final StoreCalls calls;
  private final ByteString key;
  private final KeyConditions conditions;
  private final HttpResponder response;
  private final long ttlSeconds;
  private final int bytesMax;
  private final BodyMemory memory;
  private ByteString.Output value = ByteString.newOutput();

  KeyWrite(GatewayServices services, ByteString key, HttpRequest request, HttpResponder response) {
    this.calls = new StoreCalls(services, request, response);
    this.key = key;
    this.response = response;
    this.ttlSeconds = KeyQuery.ttlSeconds(request);
    this.conditions = KeyConditions.of(request);
    this.bytesMax = services.messageBytesMax();
    this.memory = new BodyMemory(services, request, response, bytesMax, this::refuse);
  }

  private void refuse(ApiError error) {
    value.reset();
    error.sendText(response);
  }

  @Override
  public void body(ByteBuf part, boolean last) {
    if (value.size() + part.readableBytes() > bytesMax) {
      throw new ApiError.Failure(ApiError.BODY_TOO_LARGE);
    }
    byte[] bytes = new byte[part.readableBytes()];
    part.readBytes(bytes);
    value.write(bytes, 0, bytes.length);
    if (last) {
      memory.complete();
      ByteString whole = value.toByteString();
      value = ByteString.newOutput();
      int checksum = KeyConditions.checksum(whole);
      // Do not keep the reservation until the client has read the response, which it may never do.
      response.when(
          write(whole).whenComplete((_, _) -> memory.release()), done -> respond(done, checksum));
    } else {
      memory.grow(value.size(), value.size() + value.size() / 2L); // The buffer grows by 50%.
    }
  }

  private CompletableFuture<TxnResponse> write(ByteString whole) {
    PutRequest.Builder put = PutRequest.newBuilder().setKey(key).setValue(whole);
    if (ttlSeconds == 0) {
      return put(put);
    }
    return calls
        .call(
            "etcdserverpb.Lease/LeaseGrant",
            LeaseGrantRequest.newBuilder().setTTL(ttlSeconds).build(),
            LeaseGrantResponse.getDefaultInstance())
        .thenCompose(lease ->
            put(put.setLease(lease.getID()))
                .whenComplete((done, failure) -> {
                  if (failure == null ? !done.getSucceeded() : isRefusal(failure)) {
                    revoke(lease.getID());
                  }
                }));
  }

  /**
   * Whether {@code failure} proves that the put had no effect. Only then is it safe to revoke the
   * lease. Otherwise the put may still commit, and the revocation would delete the key.
   */
  private static boolean isRefusal(Throwable failure) {
    return failure instanceof ApiError.Failure refusal
        && switch (refusal.error().code()) {
          case CANCELLED, PERMISSION_DENIED, UNAUTHENTICATED, INVALID_ARGUMENT -> true;
          default -> false;
        };
  }

  private CompletableFuture<TxnResponse> put(PutRequest.Builder put) {
    RequestOp change = RequestOp.newBuilder().setRequestPut(put).build();
    return conditions.apply(calls, key, change);
  }

  /** Revokes a lease that has no key. If that fails, the lease expires by itself. */
  private void revoke(long lease) {
    calls.cleanUp(
        "etcdserverpb.Lease/LeaseRevoke",
        LeaseRevokeRequest.newBuilder().setID(lease).build(),
        LeaseRevokeResponse.getDefaultInstance());
  }

  private void respond(TxnResponse done, int checksum) {
    if (done.getSucceeded()) {
      response.send(
          HttpResponseStatus.NO_CONTENT,
          "",
          new byte[0],
          new DefaultHttpHeaders()
              .set(
                  HttpHeaderNames.ETAG,
                  KeyConditions.tag(done.getHeader().getRevision(), checksum)));
    } else {
      KeyEndpoints.conditionFailed(response, done);
    }
  }

  @Override
  public void completed() {
    memory.release();
    calls.completed();
  }

  @Override
  public void cancelled() {
    memory.release();
    calls.cancelled();
  }
}
