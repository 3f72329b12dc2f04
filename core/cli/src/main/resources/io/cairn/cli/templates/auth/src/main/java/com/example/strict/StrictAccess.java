// SPDX-License-Identifier: Apache-2.0
package com.example.strict;

import io.cairn.authrbac.RbacPlugin;
import io.cairn.spi.auth.AccessDirectory;
import io.cairn.spi.auth.AccessPlugin;
import io.cairn.spi.auth.AccessView;
import io.cairn.spi.auth.Identity;
import io.cairn.spi.auth.LoginAuthenticator;
import io.cairn.spi.plugin.Option;
import io.cairn.spi.plugin.PluginContext;
import io.cairn.spi.plugin.PluginDescriptor;
import io.cairn.spi.plugin.Settings;
import io.cairn.spi.store.AuthRequest;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.Refusal;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** Cairn's users and roles, with a minimum length for new passwords. */
public final class StrictAccess implements AccessPlugin {
  private final AccessPlugin rbac = new RbacPlugin();

  @Override
  public PluginDescriptor descriptor() {
    return PluginDescriptor.of(
        "strict",
        PluginDescriptor.Kind.AUTH,
        PluginDescriptor.SPI_VERSION,
        "users and roles, with a password policy",
        REPLACES_BUILT_IN);
  }

  @Override
  public List<Option> options() {
    Option length = Option.number("strict-password-length", 12, "Minimum length of a password.");
    return Stream.concat(rbac.options().stream(), Stream.of(length)).toList();
  }

  @Override
  public void check(Settings settings) {
    rbac.check(settings);
  }

  @Override
  public Parts create(PluginContext context) {
    Parts parts = rbac.create(context);
    long lengthMin = context.settings().number("strict-password-length");
    return new Parts(
        parts.control(), new Logins((LoginAuthenticator) parts.authenticator(), lengthMin));
  }

  private record Logins(LoginAuthenticator rbac, long lengthMin) implements LoginAuthenticator {
    /** A client that sends a hash instead of a password does not reach this method. */
    @Override
    public CompletionStage<String> hash(Caller caller, String password) {
      return password.length() >= lengthMin
          ? rbac.hash(caller, password)
          : CompletableFuture.failedFuture(
              Refusal.INVALID_ARGUMENT.because("a password needs " + lengthMin + " characters"));
    }

    @Override
    public CompletionStage<Identity> identify(Caller caller, AccessView view) {
      return rbac.identify(caller, view);
    }

    @Override
    public CompletionStage<Login> login(
        Caller caller, AuthRequest.Authenticate request, AccessDirectory users) {
      return rbac.login(caller, request, users);
    }

    @Override
    public long issuedAt(Caller caller) {
      return rbac.issuedAt(caller);
    }
  }
}
