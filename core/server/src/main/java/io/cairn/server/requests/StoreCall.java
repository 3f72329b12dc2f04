// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.requests;

import io.cairn.spi.store.AuthRequest;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.Operation;
import io.cairn.spi.store.RangeRequest;
import java.util.List;

/** What a {@link StoreHook} is told of a call. It may share memory with a large request. */
public sealed interface StoreCall {
  /** A read, a put, a deletion or a transaction. */
  record Keys(Operation operation) implements StoreCall {}

  /** The start of a read in parts. */
  record StreamedRead(RangeRequest request) implements StoreCall {}

  /** One part of a {@link StreamedRead}. */
  record StreamedPart(KeyRange range) implements StoreCall {}

  /**
   * A question about the size of a range.
   *
   * @param namesKeys whether the response can contain keys
   */
  record Usage(KeyRange range, boolean namesKeys) implements StoreCall {}

  /** A compaction. */
  record Compact(long revision) implements StoreCall {}

  /** The grant of a lease. */
  record LeaseGrant(long ttlSeconds) implements StoreCall {}

  /** The revocation of a lease. */
  record LeaseRevoke(long id) implements StoreCall {}

  /** A login, or a request on users and roles. It may hold a password. */
  record Auth(AuthRequest request) implements StoreCall {}

  /** A call of a plugin's route. */
  record Route(String name) implements StoreCall {}

  /**
   * A call on members, maintenance or settings that only an administrator may make.
   *
   * @param arguments alternating names and values, none of which is secret
   */
  record Administration(String method, List<String> arguments) implements StoreCall {}

  /** The calls whose arguments no hook needs. */
  enum Plain implements StoreCall {
    LEASE_RENEWAL,
    LEASE_QUERY,
    LEASE_LIST,
    /** The check of credentials before a transport reads a large request. */
    LARGE_REQUEST
  }
}
