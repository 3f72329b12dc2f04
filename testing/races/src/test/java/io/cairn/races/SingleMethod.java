// SPDX-License-Identifier: Apache-2.0
package io.cairn.races;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.util.function.Supplier;

/** Implements the one method of a wide interface that stands for the far side of a socket. */
public final class SingleMethod {
  private SingleMethod() {}

  /** Returns an instance whose other methods fail the test, unless they ask for a description. */
  public static <T, R> T of(Class<T> type, String name, Supplier<R> body) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (_, method, _) -> {
              if (method.getReturnType() == String.class) {
                return type.getSimpleName();
              }
              assertThat(method.getName()).isEqualTo(name);
              return body.get();
            }));
  }
}
