// SPDX-License-Identifier: Apache-2.0
package io.cairn.apihttp.gateway;

import com.google.protobuf.Descriptors.Descriptor;
import io.cairn.apihttp.exchange.ApiError;
import io.cairn.apihttp.exchange.HttpResponder;
import io.cairn.apihttp.json.MessageText;
import io.cairn.apihttp.json.ResponseJson;
import java.nio.ByteBuffer;

/**
 * The stream format of etcd's JSON gateway. Each line is one object: a result, or the error that
 * ends the stream.
 */
final class JsonLines implements StreamFormat {
  static final JsonLines FORMAT = new JsonLines();

  private JsonLines() {}

  @Override
  public String contentType() {
    return HttpResponder.JSON;
  }

  @Override
  public MessageText text(Descriptor type, ByteBuffer message) {
    return new ResponseJson(type, true).of(message, true);
  }

  @Override
  public String error(ApiError error) {
    return "{\"error\":" + error.json(true) + "}\n";
  }

  @Override
  public String refusal(ApiError error) {
    return error(error);
  }

  @Override
  public boolean isLast(ByteBuffer message) {
    return false;
  }
}
