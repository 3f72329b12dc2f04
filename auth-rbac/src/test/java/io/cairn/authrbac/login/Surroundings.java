// SPDX-License-Identifier: Apache-2.0
package io.cairn.authrbac.login;

import io.cairn.authrbac.state.RbacAccess;
import io.cairn.conformancetests.auth.AccessFixture;
import io.cairn.spi.auth.PasswordCheck;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.environment.TimeSource;
import io.cairn.spi.store.AnswerRoom;
import io.cairn.spi.store.Caller;
import io.cairn.spi.tls.TlsProvider;
import io.cairn.virtualtime.NamedLane;
import io.cairn.virtualtime.VirtualLog;
import java.security.SecureRandom;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * A clock that the test sets, and lanes that either run tasks immediately or hold them for later.
 */
public final class Surroundings implements Scheduler, TimeSource {
  final List<String> logged = new ArrayList<>();
  final EventLog log = new VirtualLog(event -> logged.add(event.text()));

  final Deque<Runnable> held = new ArrayDeque<>();
  boolean holds;
  long nanos;

  /** Creates access control with its own clock and lanes, and with cheap password hashes. */
  public static AccessFixture.Pair pair(LoginOptions.TokenKind tokens) {
    return new Surroundings().open(tokens);
  }

  AccessFixture.Pair open(LoginOptions.TokenKind tokens) {
    return open(new LoginOptions(tokens, 300_000_000_000L, LoginOptions.COST_MIN));
  }

  AccessFixture.Pair open(LoginOptions options, PasswordCheck... checks) {
    RbacAuthenticator authenticator =
        new RbacAuthenticator(
            options,
            new SecureRandom(),
            new PluginLogins(List.of(checks), options, this, this, log),
            TlsProvider.NONE,
            this,
            this,
            log);
    return new AccessFixture.Pair(new RbacAccess(authenticator, Long.MAX_VALUE), authenticator);
  }

  /** Returns a caller from {@code address}. Its call is over once {@code ended} returns true. */
  static Caller caller(String address, BooleanSupplier ended) {
    Caller.Call call =
        new Caller.Call() {
          @Override
          public boolean ended() {
            return ended.getAsBoolean();
          }

          @Override
          public void onEnd(Runnable action) {
            throw new AssertionError("a stream would collect these actions without bound");
          }

          @Override
          public AnswerRoom room() {
            return AnswerRoom.UNBOUNDED;
          }

          @Override
          public String remoteAddress() {
            return address;
          }
        };
    return new Caller(null, null, false, false, call);
  }

  /** Runs the held tasks, and those that they submit. */
  void runHeld() {
    while (!held.isEmpty()) {
      held.remove().run();
    }
  }

  @Override
  public Lane lane(String name) {
    return new NamedLane(
        name,
        task -> {
          if (holds) {
            held.add(task);
          } else {
            task.run();
          }
        });
  }

  @Override
  public Cancellable after(long delayNanos, Lane lane, Runnable task) {
    throw new AssertionError("nothing is delayed here");
  }

  @Override
  public long nanos() {
    return nanos;
  }

  @Override
  public long wallMillis() {
    return 1_700_000_000_000L + nanos / 1_000_000;
  }
}
