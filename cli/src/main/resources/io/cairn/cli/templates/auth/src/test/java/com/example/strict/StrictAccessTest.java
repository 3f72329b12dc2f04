// SPDX-License-Identifier: Apache-2.0
package com.example.strict;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.conformancetests.auth.AccessConformance;
import io.cairn.conformancetests.auth.AccessFixture;
import io.cairn.distribution.config.Configuration;
import io.cairn.environment.JsonEventLog;
import io.cairn.environment.SystemTime;
import io.cairn.environment.ThreadLanes;
import io.cairn.spi.auth.LoginAuthenticator;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.plugin.PluginContext;
import io.cairn.spi.store.Caller;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class StrictAccessTest extends AccessConformance {
  private final ThreadLanes lanes =
      new ThreadLanes((what, cause) -> {
        throw new AssertionError(what, cause);
      });

  @AfterEach
  void stopLanes() {
    lanes.close();
  }

  @Override
  protected AccessFixture fixture() {
    return () -> {
      var parts =
          new StrictAccess().create(context("--bcrypt-cost=4", "--strict-password-length=2"));
      return new AccessFixture.Pair(parts.control(), (LoginAuthenticator) parts.authenticator());
    };
  }

  @Test
  void shortPasswordIsRefused() {
    assertThat(fixture().open().authenticator().hash(Caller.LOCAL, "x")).isCompletedExceptionally();
  }

  private PluginContext context(String... flags) {
    return PluginContext.of(
        Configuration.read(List.of(flags), Map.of()),
        lanes,
        new SystemTime(),
        new JsonEventLog(List.of(System.err), EventLog.Level.ERROR, JsonEventLog.Form.CONSOLE));
  }
}
