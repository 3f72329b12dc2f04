// SPDX-License-Identifier: Apache-2.0
package io.cairn.apihttp.keys;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.ByteString;
import io.cairn.apigrpc.GatewayServices;
import io.cairn.apihttp.exchange.Endpoint;
import io.cairn.apihttp.exchange.Exchange;
import io.cairn.apihttp.exchange.HttpResponder;
import io.cairn.apihttp.exchange.HttpRouter;
import io.cairn.apihttp.exchange.JsonRenderer;
import io.cairn.apihttp.gateway.Gateway;
import io.cairn.apiprotos.etcdserverpb.DeleteRangeRequest;
import io.cairn.apiprotos.etcdserverpb.RangeRequest;
import io.cairn.apiprotos.etcdserverpb.RangeResponse;
import io.cairn.apiprotos.etcdserverpb.RequestOp;
import io.cairn.apiprotos.etcdserverpb.TxnResponse;
import io.cairn.apiprotos.mvccpb.KeyValue;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Exposes keys as resources for plain HTTP clients. {@code /kv/<key>} addresses one value, and
 * {@code /kv?prefix=...} lists keys. Both can be watched.
 */
public record KeyEndpoints(GatewayServices services, Gateway gateway, JsonRenderer texts) {
  private static final String LIST = "/kv";

  public @Nullable Endpoint endpoint(String path) {
    if (path.equals(LIST) || path.equals(HttpRouter.KEY_PATH)) {
      return this::list;
    }
    return path.startsWith(HttpRouter.KEY_PATH) ? this::key : null;
  }

  private Exchange list(HttpRequest request, HttpResponder response) {
    boolean isHead = request.method().equals(HttpMethod.HEAD);
    if (!isHead && !request.method().equals(HttpMethod.GET)) {
      return wrongMethod(response, "GET, HEAD");
    }
    KeyQuery query = KeyQuery.ofList(request);
    return query.watches() && !isHead
        ? KeyEvents.begin(gateway, query, request, response)
        : run(
            request,
            response,
            calls -> calls.page(query.page()),
            page ->
                texts.send(
                    page.getSerializedSize(),
                    response,
                    EmptyHttpHeaders.INSTANCE,
                    () -> KeyList.json(query, page)));
  }

  private Exchange key(HttpRequest request, HttpResponder response) {
    // Decode as ISO-8859-1, because keys are raw bytes. Each %XX escape and each character then
    // stands for exactly one byte.
    String path = new QueryStringDecoder(request.uri(), ISO_8859_1).path();
    ByteString key = ByteString.copyFrom(path.substring(HttpRouter.KEY_PATH.length()), ISO_8859_1);
    return switch (request.method().name()) {
      case "GET" -> {
        KeyQuery query = KeyQuery.ofKey(request, key);
        yield query.watches()
            ? KeyEvents.begin(gateway, query, request, response)
            : read(query.range(), request, response);
      }
      // HEAD is handled like GET, except that the responder omits the body.
      case "HEAD" -> read(KeyQuery.ofKey(request, key).range(), request, response);
      case "PUT" -> new KeyWrite(services, key, request, response);
      case "DELETE" -> delete(key, request, response);
      default -> wrongMethod(response, "GET, HEAD, PUT, DELETE");
    };
  }

  private Exchange read(RangeRequest range, HttpRequest request, HttpResponder response) {
    return run(
        request,
        response,
        calls -> calls.range(range),
        found -> {
          if (found.getKvsCount() == 0) {
            notFound(response);
            return;
          }
          KeyValue kv = found.getKvs(0);
          String tag = KeyConditions.tag(kv);
          HttpHeaders headers = new DefaultHttpHeaders().set(HttpHeaderNames.ETAG, tag);
          if (tag.equals(request.headers().get(HttpHeaderNames.IF_NONE_MATCH))) {
            response.send(HttpResponseStatus.NOT_MODIFIED, "", new byte[0], headers);
            return;
          }
          // Prevent browsers from guessing the content type from the stored value.
          headers.set("X-Content-Type-Options", "nosniff");
          sendValue(
              kv.getValue(), ByteRange.of(request, kv.getValue().size(), tag), headers, response);
        });
  }

  /** Sends a value, or the requested range of it. */
  private static void sendValue(
      ByteString value, @Nullable ByteRange range, HttpHeaders headers, HttpResponder response) {
    String type = value.isValidUtf8() ? HttpResponder.TEXT : "application/octet-stream";
    headers.set(HttpHeaderNames.ACCEPT_RANGES, "bytes");
    if (range == null || value.isEmpty()) {
      response.send(HttpResponseStatus.OK, type, value.toByteArray(), headers);
      return;
    }
    headers.set(HttpHeaderNames.CONTENT_RANGE, range.contentRange(value.size()));
    if (range.isEmpty()) {
      response.sendError(
          HttpResponseStatus.REQUESTED_RANGE_NOT_SATISFIABLE,
          "the value has " + value.size() + " bytes",
          headers);
      return;
    }
    response.send(
        HttpResponseStatus.PARTIAL_CONTENT,
        type,
        value.substring(range.from(), range.to()).toByteArray(),
        headers);
  }

  private Exchange delete(ByteString key, HttpRequest request, HttpResponder response) {
    RequestOp deletion =
        RequestOp.newBuilder()
            .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(key))
            .build();
    return run(
        request,
        response,
        calls -> KeyConditions.of(request).apply(calls, key, deletion),
        done -> {
          if (!done.getSucceeded()) {
            conditionFailed(response, done);
          } else if (done.getResponses(0).getResponseDeleteRange().getDeleted() == 0) {
            notFound(response);
          } else {
            response.send(HttpResponseStatus.NO_CONTENT, "", "");
          }
        });
  }

  private static void notFound(HttpResponder response) {
    response.sendError(
        HttpResponseStatus.NOT_FOUND, "there is no such key", EmptyHttpHeaders.INSTANCE);
  }

  /** Reports that the key's revision does not satisfy the client's condition. */
  static void conditionFailed(HttpResponder response, TxnResponse failed) {
    RangeResponse present = failed.getResponses(0).getResponseRange();
    String text =
        present.getKvsCount() == 0
            ? "there is no such key"
            : "the key was changed at revision " + present.getKvs(0).getModRevision();
    response.sendError(HttpResponseStatus.PRECONDITION_FAILED, text, EmptyHttpHeaders.INSTANCE);
  }

  private static Exchange wrongMethod(HttpResponder response, String allowed) {
    response.refuseMethod(allowed);
    return Exchange.IGNORES_BODY;
  }

  /** Makes one call to the store, and passes its response to {@code respond}. */
  private <T> Exchange run(
      HttpRequest request, HttpResponder response, Start<T> start, Consumer<T> respond) {
    StoreCalls calls = new StoreCalls(services, request, response);
    response.when(start.begin(calls), respond);
    return calls;
  }

  /** Starts a call to the store. */
  private interface Start<T> {
    CompletableFuture<T> begin(StoreCalls calls);
  }
}
