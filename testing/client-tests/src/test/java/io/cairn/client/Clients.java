// SPDX-License-Identifier: Apache-2.0
package io.cairn.client;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.support.TypeBasedParameterResolver;

/** Connects a client for each parameter of a test, which begins without keys. */
final class Clients extends TypeBasedParameterResolver<CairnClient> implements AfterEachCallback {
  private final Supplier<ClientBuilder> builder;
  private final List<CairnClient> open = new ArrayList<>();

  Clients(Supplier<ClientBuilder> builder) {
    this.builder = builder;
  }

  @Override
  public CairnClient resolveParameter(ParameterContext parameter, ExtensionContext context) {
    CairnClient client = builder.get().connect();
    open.add(client);
    client.delete(Keys.all());
    return client;
  }

  @Override
  public void afterEach(ExtensionContext context) {
    open.forEach(CairnClient::close);
    open.clear();
  }
}
