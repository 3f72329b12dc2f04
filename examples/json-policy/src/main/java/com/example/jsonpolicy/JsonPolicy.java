// SPDX-License-Identifier: Apache-2.0
package com.example.jsonpolicy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cairn.spi.interceptor.Interceptor;
import io.cairn.spi.interceptor.InterceptorPlugin;
import io.cairn.spi.plugin.PluginContext;
import io.cairn.spi.plugin.PluginDescriptor;
import io.cairn.spi.store.Refusal;
import java.nio.charset.CharacterCodingException;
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
        for (var put : request.valuesBelow("/config/")) {
          // Unlike Bytes.toUtf8, a decoder refuses malformed text.
          parser.readValue(UTF_8.newDecoder().decode(put.value().asByteBuffer()).toString());
        }
      } catch (CharacterCodingException | JacksonException e) {
        throw Refusal.INVALID_ARGUMENT.because("values below /config/ must be JSON");
      }
    });
  }
}
