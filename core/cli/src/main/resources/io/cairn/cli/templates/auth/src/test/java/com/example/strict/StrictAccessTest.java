// SPDX-License-Identifier: Apache-2.0
package com.example.strict;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.conformancetests.auth.AccessConformance;
import io.cairn.conformancetests.auth.AccessFixture;
import io.cairn.conformancetests.plugin.FixedSettings;
import io.cairn.spi.auth.LoginAuthenticator;
import io.cairn.spi.store.Caller;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class StrictAccessTest extends AccessConformance {

  @Override
  protected AccessFixture fixture() {
    return () -> {
      var plugin = new StrictAccess();
      var options = Map.of("bcrypt-cost", "4", "strict-password-length", "2");
      var parts = plugin.create(FixedSettings.context(plugin, options));
      return new AccessFixture.Pair(parts.control(), (LoginAuthenticator) parts.authenticator());
    };
  }

  @Test
  void shortPasswordIsRefused() {
    assertThat(fixture().open().authenticator().hash(Caller.LOCAL, "x")).isCompletedExceptionally();
  }
}
