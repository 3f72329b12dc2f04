// SPDX-License-Identifier: Apache-2.0
package com.example.jsonpolicy;

import io.cairn.spi.interceptor.Interceptor;
import io.cairn.spi.interceptor.InterceptorPlugin;
import io.cairn.spi.plugin.PluginContext;
import io.cairn.spi.plugin.PluginDescriptor;
import io.cairn.spi.store.Refusal;
import java.util.Optional;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/** Refuses values below {@code /config/} that are not JSON. */
public final class JsonPolicy implements InterceptorPlugin {
  @Override
  public PluginDescriptor descriptor() {
    return PluginDescriptor.of(
        "json", PluginDescriptor.Kind.INTERCEPTOR, PluginDescriptor.SPI_VERSION, "validates JSON");
  }

  @Override
  public Optional<Interceptor> create(PluginContext context) {
    var parser = JsonMapper.shared().readerFor(Object.class);
    return Optional.of(request -> {
      try {
        request.valuesBelow("/config/").forEach(put -> parser.readValue(put.value().toUtf8()));
      } catch (JacksonException e) {
        throw Refusal.INVALID_ARGUMENT.because("values below /config/ must be JSON");
      }
    });
  }
}
