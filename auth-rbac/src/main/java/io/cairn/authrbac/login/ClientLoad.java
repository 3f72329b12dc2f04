// SPDX-License-Identifier: Apache-2.0
package io.cairn.authrbac.login;

import io.cairn.spi.store.Caller;

/**
 * Counts the queued and recently failed login attempts for each host, connection and user name.
 *
 * <p>The counters are in a fixed-size hash table that does not store keys, so made-up user names
 * use no extra memory. A collision only changes the order in which two attempts are served. The
 * owner provides the locking.
 */
final class ClientLoad {
  private static final int HOSTS = 256;
  private static final int OTHERS = 2048;
  private static final int FAILURE_WEIGHT = 4;
  private static final long HALF_LIFE_NANOS = 60_000_000_000L;

  /**
   * Locates a client's three counters in the table: one each for its host, connection and user
   * name.
   */
  record Client(int host, int connection, int user) {
    static Client of(Caller caller, String user) {
      String address = caller.call().remoteAddress();
      String host = address.substring(0, Math.max(0, address.lastIndexOf(':')));
      return new Client(
          slot(host, HOSTS), HOSTS + slot(address, OTHERS), HOSTS + slot(user, OTHERS));
    }

    private static int slot(String key, int slots) {
      return ((key.hashCode() * 0x9e3779b9) >>> 16) % slots;
    }
  }

  private final int[] counters = new int[HOSTS + OTHERS];
  private long halvedNanos;

  ClientLoad(long nowNanos) {
    this.halvedNanos = nowNanos;
  }

  /**
   * Returns the rank of a client. Clients with a lower rank are served sooner. The host's counter
   * decides, and the other two counters only break ties.
   */
  long rank(Client client) {
    return ((long) counters[client.host] << 32)
        + counters[client.connection]
        + counters[client.user];
  }

  /**
   * Counts a newly queued login attempt against the client's host and connection. Only failed
   * logins count against the user name, because many clients may share that name.
   */
  void arrived(Client client) {
    add(client.host, 1);
    add(client.connection, 1);
  }

  void succeeded(Client client) {
    add(client.host, -1);
    add(client.connection, -1);
  }

  void failed(Client client) {
    add(client.host, FAILURE_WEIGHT);
    add(client.connection, FAILURE_WEIGHT);
    add(client.user, FAILURE_WEIGHT);
  }

  /** Halves all counters for each minute that has passed. */
  void decay(long nowNanos) {
    long halvings = (nowNanos - halvedNanos) / HALF_LIFE_NANOS;
    if (halvings > 0) {
      halvedNanos = nowNanos;
      for (int i = 0; i < counters.length; i++) {
        counters[i] >>= (int) Math.min(halvings, Integer.SIZE - 1);
      }
    }
  }

  private void add(int counter, int amount) {
    counters[counter] = Math.clamp((long) counters[counter] + amount, 0, 1 << 30);
  }
}
