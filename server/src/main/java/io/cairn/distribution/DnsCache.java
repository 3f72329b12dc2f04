// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution;

import java.security.Security;

/**
 * Controls the JVM's DNS cache. By default the cache keeps an address for 30 seconds and a failed
 * lookup for ten. A member whose name resolves to a new address, as a pod's name does, would still
 * be dialed at the old address. System resolvers respect the TTL of the record.
 *
 * <p>The settings are read at the first look-up of the process.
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
