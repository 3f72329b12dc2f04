// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.cluster;

import dagger.BindsInstance;
import dagger.Component;
import io.cairn.authrbac.RbacBindings;
import io.cairn.authrbac.login.LoginOptions;
import io.cairn.authrbac.login.SecretSource;
import io.cairn.simulator.environment.MemberLife;
import io.cairn.spi.auth.AccessControl;
import io.cairn.spi.auth.Authenticator;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.Rng;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.environment.TimeSource;
import jakarta.inject.Singleton;

/**
 * The Dagger component for the access control of one simulated process. Users, roles and tokens are
 * set up as in a real server.
 */
@Singleton
@Component(modules = RbacBindings.class)
interface SimulatedAccess {
  /**
   * Uses the cheapest password hashes, because there is nothing to protect. Tokens expire within a
   * run.
   */
  LoginOptions OPTIONS =
      new LoginOptions(new LoginOptions.TokenKind.Simple(), 1_000_000_000L, LoginOptions.COST_MIN);

  AccessControl control();

  Authenticator authenticator();

  static SimulatedAccess of(MemberLife life, Rng rng) {
    return DaggerSimulatedAccess.factory()
        .create(OPTIONS, life, life, life, new SecretSource(rng::next));
  }

  /** The Dagger factory for this component. */
  @Component.Factory
  interface Factory {
    SimulatedAccess create(
        @BindsInstance LoginOptions options,
        @BindsInstance Scheduler scheduler,
        @BindsInstance TimeSource time,
        @BindsInstance EventLog log,
        @BindsInstance SecretSource secrets);
  }
}
