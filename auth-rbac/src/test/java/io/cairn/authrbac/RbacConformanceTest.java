// SPDX-License-Identifier: Apache-2.0
package io.cairn.authrbac;

import io.cairn.authrbac.login.LoginOptions.TokenKind;
import io.cairn.authrbac.login.Surroundings;
import io.cairn.conformancetests.auth.AccessConformance;
import io.cairn.conformancetests.auth.AccessFixture;

/** Tests the access control contract with simple tokens. */
final class RbacConformanceTest extends AccessConformance {
  @Override
  protected AccessFixture fixture() {
    return () -> Surroundings.pair(new TokenKind.Simple());
  }
}
