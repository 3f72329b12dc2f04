// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.process;

import static io.cairn.spi.environment.EventLog.field;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.cairn.spi.environment.EventLog;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Tells systemd when the server is ready. etcd's packages use {@code Type=notify} units, so systemd
 * waits for this notification before it considers the server started. This class sends one datagram
 * to the socket named in the environment, as in sd_notify(3).
 */
public final class SystemdNotifier {
  /**
   * The environment variable that names the socket. It is set only if a service manager is waiting.
   */
  public static final String VARIABLE = "NOTIFY_SOCKET";

  private static final byte[] READY = "READY=1".getBytes(UTF_8);

  private SystemdNotifier() {}

  /**
   * Reports that the server accepts clients. If the notification cannot be sent, this method only
   * logs the error. The service manager will time out and kill the server.
   *
   * @param address a path, or a name in Linux's abstract namespace prefixed with {@code @}
   */
  public static void notifyReady(@Nullable String address, EventLog log) {
    if (address == null || address.isEmpty()) {
      return;
    }
    log.info("notifying init daemon");
    try {
      LocalDatagram.send(address, READY);
      log.info("successfully notified init daemon");
    } catch (IOException e) {
      log.error(
          "failed to notify systemd for readiness",
          field("socket", address),
          field("error", e.toString()));
    }
  }
}
