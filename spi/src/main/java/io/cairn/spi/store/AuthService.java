// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.store;

import io.cairn.spi.environment.ThreadSafe;
import java.util.concurrent.CompletionStage;

/** Users, roles and permissions (V6-V10). */
@ThreadSafe
public interface AuthService {
  /** Executes {@code request}; the type of the result depends on the request. */
  CompletionStage<AuthResult> execute(Caller caller, AuthRequest request);

  /**
   * Checks that {@code caller} has valid credentials, if authentication is enabled. A transport
   * calls this before it reads a large request, so that unknown clients cannot use up the memory
   * that is set aside for large requests. The request itself is checked as usual.
   */
  CompletionStage<?> authorizeLargeRequest(Caller caller);

  /**
   * Checks that {@code caller} may change a local setting, such as the log level, that is kept
   * outside the store. Only administrators may do so. The call changes nothing, but is recorded in
   * the audit log if there is one.
   */
  CompletionStage<AuthResult> authorizeSetting(Caller caller, String setting, String value);
}
