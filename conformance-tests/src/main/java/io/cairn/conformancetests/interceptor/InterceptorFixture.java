// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.interceptor;

import io.cairn.spi.auth.Requester;
import io.cairn.spi.interceptor.AsyncInterceptor;
import io.cairn.spi.store.Operation;
import java.util.List;

/** Provides the interceptor to test. */
@FunctionalInterface
public interface InterceptorFixture {
  /**
   * An interceptor, and examples of its decisions.
   *
   * @param interceptor the interceptor, started if it needs that. The kit stops it
   * @param requester the sender of the examples
   * @param allowed an operation that is always allowed
   * @param forbidden operations that are always refused; empty if the interceptor does not judge by
   *     content
   */
  record Subject(
      AsyncInterceptor interceptor,
      Requester requester,
      Operation allowed,
      List<Operation> forbidden) {}

  /** Creates the interceptor under test. The kit calls this method once for each test. */
  Subject open();
}
