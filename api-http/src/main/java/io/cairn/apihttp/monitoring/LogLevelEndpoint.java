// SPDX-License-Identifier: Apache-2.0
package io.cairn.apihttp.monitoring;

import static io.cairn.spi.environment.EventLog.field;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonElement;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import io.cairn.apigrpc.GatewayServices;
import io.cairn.apihttp.exchange.ApiError;
import io.cairn.apihttp.exchange.Endpoint;
import io.cairn.apihttp.exchange.Exchange;
import io.cairn.apihttp.exchange.HttpResponder;
import io.cairn.internal.AdjustableLog;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.EventLog.Level;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Changes the log level at run time. As in etcd, the request is {@code PUT /config/local/log} with
 * a body such as {@code {"Level":"DEBUG"}}. While authentication is enabled, only root may change
 * the level.
 */
public final class LogLevelEndpoint {
  private static final String PATH = "/config/local/log";
  private static final int BODY_BYTES_MAX = 1024;

  private final GatewayServices services;
  private final EventLog log;

  public LogLevelEndpoint(GatewayServices services, EventLog log) {
    this.services = services;
    this.log = log;
  }

  public @Nullable Endpoint endpoint(String path) {
    return path.equals(PATH) && log instanceof AdjustableLog adjustable
        ? (request, response) -> begin(adjustable, request, response)
        : null;
  }

  private Exchange begin(AdjustableLog adjustable, HttpRequest request, HttpResponder response) {
    if (!request.method().equals(HttpMethod.PUT)) {
      response.refuseMethod("PUT");
      return Exchange.IGNORES_BODY;
    }
    ByteBuf body = Unpooled.buffer(0);
    return (part, last) -> {
      if (body.readableBytes() + part.readableBytes() > BODY_BYTES_MAX) {
        throw new ApiError.Failure(ApiError.malformed("Invalid json body"));
      }
      body.writeBytes(part);
      if (last) {
        change(adjustable, parse(body.toString(UTF_8)), response);
      }
    };
  }

  private void change(AdjustableLog adjustable, Level level, HttpResponder response) {
    response.when(
        services.store().auth().authorizeSetting(response.caller(), "log-level", level.name()),
        _ -> {
          adjustable.setLevel(level);
          log.log(level, "changed the log level", field("level", level.name()));
          response.send(HttpResponseStatus.NO_CONTENT, "", "");
        });
  }

  private static Level parse(String body) {
    String wanted = null;
    try {
      JsonElement json = JsonParser.parseString(body);
      if (json.isJsonObject()) {
        for (var member : json.getAsJsonObject().entrySet()) {
          if (member.getKey().equalsIgnoreCase("level") && member.getValue().isJsonPrimitive()) {
            wanted = member.getValue().getAsString();
          }
        }
      }
    } catch (JsonParseException e) {
      throw new ApiError.Failure(ApiError.malformed("Invalid json body"));
    }
    if (wanted == null) {
      throw new ApiError.Failure(
          ApiError.malformed("Invalid json body; expected {\"Level\":\"DEBUG\"}"));
    }
    return switch (wanted.toUpperCase(Locale.ROOT)) {
      case "DEBUG", "TRACE" -> Level.DEBUG;
      case "INFO", "NOTICE" -> Level.INFO;
      case "WARN", "WARNING" -> Level.WARN;
      case "ERROR" -> Level.ERROR;
      case "CRITICAL", "DPANIC", "PANIC", "FATAL" -> Level.FATAL;
      default ->
          throw new ApiError.Failure(
              ApiError.malformed(
                  "Invalid log level \"" + wanted + "\"; the levels are DEBUG, INFO, WARN, ERROR"));
    };
  }
}
