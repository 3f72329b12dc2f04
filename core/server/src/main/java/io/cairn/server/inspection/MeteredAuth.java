// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.inspection;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.AuthRequest;
import io.cairn.spi.store.AuthResult;
import io.cairn.spi.store.AuthService;
import io.cairn.spi.store.Caller;
import java.util.concurrent.CompletionStage;

/** Measures logins, and the requests on users and roles. */
@ThreadSafe
record MeteredAuth(AuthService auth, Meter meter) implements AuthService {
  @Override
  public CompletionStage<AuthResult> execute(Caller caller, AuthRequest request) {
    long begunNanos = meter.now();
    CompletionStage<AuthResult> response = auth.execute(caller, request);
    return request instanceof AuthRequest.Authenticate login
        ? meter.measureLogin(caller, login.name(), begunNanos, response)
        : meter.measure(caller, Summary.of(Kind.AUTH), begunNanos, response);
  }

  @Override
  public CompletionStage<?> authorizeLargeRequest(Caller caller) {
    return auth.authorizeLargeRequest(caller);
  }

  @Override
  public CompletionStage<AuthResult> authorizeSetting(Caller caller, String setting, String value) {
    return auth.authorizeSetting(caller, setting, value);
  }
}
