// SPDX-License-Identifier: Apache-2.0
package io.cairn.server;

import java.security.Security;

/**
 * Controls the JVM's DNS cache. By default the cache keeps an address for 30 seconds and a failed
 * lookup for ten. If a member's address changes, as happens with pods, the cache keeps returning
 * the old address. System resolvers, in contrast, respect the TTL of the DNS record.
 *
 * <p>The JVM reads the cache settings when it performs its first lookup.
 */
final class DnsCache {
  private static final String FOUND = "networkaddress.cache.ttl";
  private static final String NOT_FOUND = "networkaddress.cache.negative.ttl";

  private DnsCache() {}

  /** Disables the cache. This is for a standalone server, which owns the process. */
  static void disable() {
    Security.setProperty(FOUND, "0");
    Security.setProperty(NOT_FOUND, "0");
  }
}
