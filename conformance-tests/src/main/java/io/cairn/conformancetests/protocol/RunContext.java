// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.protocol;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The options for a test run.
 *
 * @param shared whether other clients use the store
 * @param timeout the time to wait for expected events
 * @param only the rules to test; an empty list selects all rules
 * @param tls the settings for endpoints with TLS
 * @param login the user with the role root, or null
 */
record RunContext(
    boolean shared, Duration timeout, List<String> only, ClientTls tls, @Nullable Login login) {
  /** Copies the list. */
  RunContext {
    only = List.copyOf(only);
  }

  /** Whether to test a rule. */
  boolean wants(String rule) {
    return only.isEmpty() || only.contains(rule);
  }
}
