// SPDX-License-Identifier: Apache-2.0
package io.cairn.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.client.CairnClient;
import io.cairn.spi.interceptor.Interceptor;
import io.cairn.spi.interceptor.InterceptorPlugin;
import io.cairn.spi.plugin.Option;
import io.cairn.spi.plugin.PluginContext;
import io.cairn.spi.plugin.PluginDescriptor;
import io.cairn.spi.route.Route;
import io.cairn.spi.route.RoutePlugin;
import io.cairn.spi.route.RouteResponse;
import io.cairn.spi.route.Routes;
import io.cairn.spi.store.Refusal;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

@CairnStore(
    plugins = {StoreWithPluginsTest.Freeze.class, StoreWithPluginsTest.Hello.class},
    options = "--plugin-frozen=/ice/")
final class StoreWithPluginsTest {
  @Test
  void policyAppliesAlsoAfterARestart(TestStore store, CairnClient client) {
    store.restart();

    client.put("/water/a", "1");

    assertThatThrownBy(() -> client.put("/ice/a", "1")).hasMessageContaining("frozen");
    assertThat(store.getAll("/")).containsOnlyKeys("/water/a");
  }

  @Test
  void routeIsServed(URI endpoint) throws IOException {
    try (InputStream body = endpoint.resolve("/plugins/hello/").toURL().openStream()) {
      assertThat(body).hasContent("hello");
    }
  }

  @Test
  void optionOfTheServerIsRefused() {
    assertThatThrownBy(() ->
            TestStore.start(
                1, false, new WantedPlugins(List.of(Freeze.class), List.of("--name=a"))))
        .hasMessageContainingAll("--name", "--plugin-frozen");
  }

  static final class Freeze implements InterceptorPlugin {
    @Override
    public PluginDescriptor descriptor() {
      return PluginDescriptor.of(
          "freeze", PluginDescriptor.Kind.INTERCEPTOR, PluginDescriptor.SPI_VERSION, "a test");
    }

    @Override
    public List<Option> options() {
      return List.of(Option.text("plugin-frozen", "A prefix."));
    }

    @Override
    public Optional<Interceptor> create(PluginContext context) {
      String prefix = context.settings().text("plugin-frozen");
      return Optional.of(request -> {
        if (!request.valuesBelow(prefix).isEmpty()) {
          throw Refusal.PERMISSION_DENIED.because("frozen");
        }
      });
    }
  }

  static final class Hello implements RoutePlugin {
    @Override
    public PluginDescriptor descriptor() {
      return PluginDescriptor.of(
          "hello", PluginDescriptor.Kind.ROUTE, PluginDescriptor.SPI_VERSION, "a test");
    }

    @Override
    public Optional<Routes> create(PluginContext context) {
      return Optional.of(
          Routes.of(new Route.Http("GET", "/", (_, _) -> RouteResponse.text("hello"))));
    }
  }
}
