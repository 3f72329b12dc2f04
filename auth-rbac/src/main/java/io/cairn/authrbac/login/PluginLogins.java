// SPDX-License-Identifier: Apache-2.0
package io.cairn.authrbac.login;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.internal.LazyLane;
import io.cairn.spi.auth.PasswordCheck;
import io.cairn.spi.auth.PasswordCheck.Account;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.environment.TimeSource;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Runs the password checks of login plugins on a dedicated lane. The lane is created on first use.
 */
@ThreadSafe
public final class PluginLogins {
  private final List<PasswordCheck> checks;
  private final FairQueue<Account> queue;
  private final EventLog log;

  /** The failure that was logged last. Only the lane uses this field. */
  private String logged = "";

  /** Creates an instance that tries {@code checks} in list order. */
  public PluginLogins(
      List<PasswordCheck> checks,
      LoginOptions options,
      Scheduler scheduler,
      TimeSource time,
      EventLog log) {
    this.checks = List.copyOf(checks);
    this.queue =
        new FairQueue<>(
            new LazyLane(scheduler, "login-plugins"),
            time,
            LoginMemory.of(options).passwordQueue());
    this.log = log;
  }

  boolean isEmpty() {
    return checks.isEmpty();
  }

  /**
   * Asks the plugins for the account that matches the credentials. Results are not cached, so
   * account changes take effect at once.
   *
   * @param fingerprint the deduplication key; logins with the same name and password share one
   *     check
   */
  CompletableFuture<Account> check(
      Caller caller, String name, String password, String fingerprint) {
    long bytes = 2L * (name.length() + password.length());
    return queue.submit(
        caller, new FairQueue.Job<>(fingerprint, name, bytes, () -> account(name, password)));
  }

  private Account account(String name, String password) {
    String failure = "";
    for (PasswordCheck check : checks) {
      try {
        Optional<Account> account = check.check(name, password);
        if (account.isPresent()) {
          return account.get();
        }
      } catch (IOException | RuntimeException | LinkageError e) {
        // The messages of other exceptions might contain the password.
        boolean isPrintable = e instanceof IOException || e instanceof LinkageError;
        // The proxy of a drop-in describes itself by the plugin's class and jar.
        failure =
            (check instanceof Proxy ? check.toString() : check.getClass().getName())
                + ": "
                + (isPrintable ? e : e.getClass().getName());
        if (!failure.equals(logged)) {
          log.warn("a login plugin cannot check passwords", field("error", failure));
          logged = failure;
        }
      }
    }
    if (!failure.isEmpty()) {
      throw new StoreException(new Reason.Internal("a login plugin failed; see the member's log"));
    }
    logged = "";
    throw new StoreException(new Reason.AuthenticationFailed());
  }
}
