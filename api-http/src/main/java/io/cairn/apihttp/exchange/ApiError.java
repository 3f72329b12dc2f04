// SPDX-License-Identifier: Apache-2.0
package io.cairn.apihttp.exchange;

import com.google.gson.JsonObject;
import io.cairn.apigrpc.GatewayServices;
import io.cairn.apihttp.json.ResponseJson;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import io.grpc.Status;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponseStatus;

/**
 * The error of a failed call, as HTTP clients receive it. It comes from the store or from this API.
 *
 * @param code the code that a gRPC client would get
 * @param message the error message; clients match on its exact text
 */
public record ApiError(Status.Code code, String message) {
  public static final ApiError UNKNOWN_PATH = new ApiError(Status.Code.NOT_FOUND, "Not Found");

  public static final ApiError WRONG_METHOD =
      new ApiError(Status.Code.UNIMPLEMENTED, "Method Not Allowed");

  public static final ApiError TIMED_OUT =
      new ApiError(Status.Code.DEADLINE_EXCEEDED, "context deadline exceeded");

  public static final ApiError TOO_MANY_REQUESTS =
      new ApiError(Status.Code.RESOURCE_EXHAUSTED, "etcdserver: too many requests");

  public static final ApiError BODY_TOO_LARGE =
      new ApiError(
          Status.Code.RESOURCE_EXHAUSTED, "the body is larger than --max-request-bytes permits");

  public static final ApiError NO_MEMORY =
      new ApiError(
          Status.Code.UNAVAILABLE,
          GatewayServices.textOf(new StoreException(new Reason.ClientMemoryExhausted())));

  public static final ApiError RESPONSES_EXHAUSTED =
      new ApiError(
          Status.Code.RESOURCE_EXHAUSTED,
          GatewayServices.textOf(new StoreException(new Reason.ResponsesExhausted())));

  static final ApiError FOREIGN_ORIGIN =
      new ApiError(
          Status.Code.PERMISSION_DENIED,
          "cairn: the request comes from a different origin; add the origin to --cors to"
              + " allow it, or let a proxy pass on the header Host with its port");

  static final ApiError INTERNAL =
      new ApiError(Status.Code.INTERNAL, "cairn: internal error; the member's log has the details");

  /** The store's message for a request that is too large to be replicated. */
  private static final String REQUEST_TOO_LARGE = "etcdserver: request is too large";

  /** The start of gRPC's error for a message that exceeds the server's limit. */
  private static final String MESSAGE_TOO_LARGE = "grpc: received message larger than max";

  private static final HttpResponseStatus CANCELLED =
      HttpResponseStatus.valueOf(499, "Client Closed Request");

  /** Converts the gRPC {@code status} of a call to the equivalent HTTP error. */
  public static ApiError of(Status status) {
    String text = status.getDescription();
    return new ApiError(status.getCode(), text == null ? "" : text);
  }

  /** Returns the error for a method whose service is not included in this distribution. */
  public static ApiError unknownService(String method) {
    return new ApiError(
        Status.Code.UNIMPLEMENTED, "unknown service " + method.substring(0, method.indexOf('/')));
  }

  /** Returns the error for a request that is not valid for its endpoint. */
  public static ApiError malformed(String why) {
    return new ApiError(Status.Code.INVALID_ARGUMENT, why);
  }

  /** Returns the error for a response that exceeds {@code bytesMax} bytes. */
  public static ApiError responseTooLarge(long bytes, int bytesMax) {
    return new ApiError(
        Status.Code.RESOURCE_EXHAUSTED,
        "the response has %d bytes, and /kv sends at most %d; use /v3/kv/range"
            .formatted(bytes, bytesMax));
  }

  /** Sends this error as a complete response in the gateway's JSON format. */
  public void send(HttpResponder response) {
    send(response, json(false));
  }

  /** Sends a whole response with the status of this error and {@code json} as its body. */
  public void send(HttpResponder response, String json) {
    HttpHeaders more = new DefaultHttpHeaders();
    if (code == Status.Code.UNAUTHENTICATED) {
      more.set("WWW-Authenticate", message);
    }
    response.send(httpStatus(), HttpResponder.JSON, json, more);
  }

  /** Sends this error as a line of plain text, with the matching HTTP status. */
  public void sendText(HttpResponder response) {
    boolean tooLarge =
        equals(BODY_TOO_LARGE)
            || message.equals(REQUEST_TOO_LARGE)
            || message.startsWith(MESSAGE_TOO_LARGE);
    response.sendError(
        tooLarge ? HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE : httpStatus(),
        message,
        EmptyHttpHeaders.INSTANCE);
  }

  /**
   * Formats the error as a JSON object. If {@code isStreamed} is true, HTML characters are escaped
   * as in streaming responses.
   */
  public String json(boolean isStreamed) {
    JsonObject json = new JsonObject();
    json.addProperty("code", code.value());
    json.addProperty("message", message);
    return ResponseJson.format(json, isStreamed);
  }

  /** The HTTP status for the gRPC code. */
  HttpResponseStatus httpStatus() {
    return switch (code) {
      case OK -> HttpResponseStatus.OK;
      case CANCELLED -> CANCELLED;
      case INVALID_ARGUMENT, FAILED_PRECONDITION, OUT_OF_RANGE -> HttpResponseStatus.BAD_REQUEST;
      case DEADLINE_EXCEEDED -> HttpResponseStatus.GATEWAY_TIMEOUT;
      case NOT_FOUND -> HttpResponseStatus.NOT_FOUND;
      case ALREADY_EXISTS, ABORTED -> HttpResponseStatus.CONFLICT;
      case PERMISSION_DENIED -> HttpResponseStatus.FORBIDDEN;
      case UNAUTHENTICATED -> HttpResponseStatus.UNAUTHORIZED;
      case RESOURCE_EXHAUSTED -> HttpResponseStatus.TOO_MANY_REQUESTS;
      case UNIMPLEMENTED -> HttpResponseStatus.NOT_IMPLEMENTED;
      case UNAVAILABLE -> HttpResponseStatus.SERVICE_UNAVAILABLE;
      case UNKNOWN, INTERNAL, DATA_LOSS -> HttpResponseStatus.INTERNAL_SERVER_ERROR;
    };
  }

  /**
   * Thrown to refuse a request. The exception does not indicate a bug, so it has no stack trace.
   */
  public static final class Failure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    @SuppressWarnings("serial") // Exceptions are not serialized here.
    private final ApiError error;

    public Failure(ApiError error) {
      super(error.message(), null, false, false);
      this.error = error;
    }

    public ApiError error() {
      return error;
    }
  }
}
