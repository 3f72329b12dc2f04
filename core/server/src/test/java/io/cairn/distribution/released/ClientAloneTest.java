// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.client.CairnClient;
import io.cairn.spi.store.StoreService;
import java.lang.reflect.Proxy;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A drop-in of release R3 brings the client's jar without any library. */
final class ClientAloneTest {
  @Test
  void asynchronousCallNeedsOnlyTheClientAndTheSpi() throws Exception {
    URL[] jars =
        Stream.of(Program.class, CairnClient.class, StoreService.class)
            .map(type -> type.getProtectionDomain().getCodeSource().getLocation())
            .toArray(URL[]::new);

    try (var loader = new URLClassLoader(jars, ClassLoader.getPlatformClassLoader())) {
      var program =
          (Supplier<?>) loader.loadClass(Program.class.getName()).getConstructor().newInstance();

      assertThat(program.get()).isEqualTo("called");
    }
  }

  public static final class Program implements Supplier<String> {
    @Override
    public String get() {
      var store =
          (StoreService)
              Proxy.newProxyInstance(
                  getClass().getClassLoader(),
                  new Class<?>[] {StoreService.class},
                  (_, _, _) -> null);
      return CairnClient.of(store).async().call(_ -> "called").join();
    }
  }
}
