// SPDX-License-Identifier: Apache-2.0
package com.example.jsonpolicy;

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
            List.of(put("size=3"), put(""), put("{size: 3}"), put("{} {}")));
  }

  private static PutRequest put(String value) {
    return PutRequest.of(Bytes.utf8("/config/pool"), Bytes.utf8(value));
  }
}
