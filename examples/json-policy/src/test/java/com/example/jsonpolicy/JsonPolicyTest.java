// SPDX-License-Identifier: Apache-2.0
package com.example.jsonpolicy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cairn.conformancetests.interceptor.InterceptorConformance;
import io.cairn.conformancetests.interceptor.InterceptorFixture;
import io.cairn.conformancetests.plugin.FixedSettings;
import io.cairn.spi.auth.Requester;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.PutRequest;
import java.util.List;
import java.util.Map;

final class JsonPolicyTest extends InterceptorConformance {
  @Override
  protected InterceptorFixture fixture() {
    var plugin = new JsonPolicy();
    return () ->
        new InterceptorFixture.Subject(
            plugin.create(FixedSettings.context(plugin, Map.of())).orElseThrow(),
            Requester.of("ann"),
            put("{\"size\": 3}"),
            List.of(put("size=3"), put(""), put("{size: 3}"), put("{} {}"), put("\"café\"")));
  }

  /** In this encoding, only ASCII text is valid UTF-8. */
  private static PutRequest put(String value) {
    return PutRequest.of(Bytes.utf8("/config/pool"), Bytes.of(value.getBytes(ISO_8859_1)));
  }
}
