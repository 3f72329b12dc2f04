// SPDX-License-Identifier: Apache-2.0
package io.cairn.interceptorratelimit;

import io.cairn.spi.environment.EventLog;
import io.cairn.spi.interceptor.AsyncInterceptor;
import io.cairn.spi.interceptor.InterceptorPlugin;
import io.cairn.spi.plugin.Option;
import io.cairn.spi.plugin.PluginContext;
import io.cairn.spi.plugin.PluginDescriptor;
import io.cairn.spi.plugin.Settings;
import java.util.List;
import java.util.Optional;

/** Limits the requests of each user or certificate name, if a limit is configured. */
public final class RateLimitPlugin implements InterceptorPlugin {
  @Override
  public PluginDescriptor descriptor() {
    return PluginDescriptor.of(
        "rate-limit",
        PluginDescriptor.Kind.INTERCEPTOR,
        PluginDescriptor.SPI_VERSION,
        "rate limits per user or certificate name");
  }

  @Override
  public List<Option> options() {
    return Limits.OPTIONS;
  }

  @Override
  public void check(Settings settings) {
    var _ = Limits.of(settings);
  }

  @Override
  public boolean isPolicy() {
    return false;
  }

  @Override
  public Optional<AsyncInterceptor> create(PluginContext context) {
    Limits limits = Limits.of(context.settings());
    for (String name : limits.unmatchableNames()) {
      context
          .log()
          .warn(
              "an entry of --rate-limit-overrides matches no address; remove its port or prefix"
                  + " length",
              EventLog.field("entry", name));
    }
    for (String name : limits.joinedNames()) {
      context
          .log()
          .warn(
              "a name in --rate-limit-overrides seems to hold several entries; separate them with"
                  + " commas",
              EventLog.field("entry", name));
    }
    return limits.isEnabled()
        ? Optional.of(new RateLimiter(limits, context.time(), context.scheduler(), context.log()))
        : Optional.empty();
  }
}
