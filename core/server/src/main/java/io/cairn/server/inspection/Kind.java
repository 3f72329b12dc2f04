// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.inspection;

import java.util.Locale;

/** The kinds of requests that are counted separately, and their methods in etcd's API. */
enum Kind {
  GET("KV/Range"),
  LIST("KV/Range"),
  COUNT("KV/Range"),
  STREAMED_LIST("KV/RangeStream"),
  PUT("KV/Put"),
  DELETE("KV/DeleteRange"),
  TXN("KV/Txn"),
  COMPACT("KV/Compact"),
  WATCH("Watch/Watch"),
  EVENTS("Watch/Watch"),
  LEASE_GRANT("Lease/LeaseGrant"),
  LEASE_REVOKE("Lease/LeaseRevoke"),
  LEASE_RENEWAL("Lease/LeaseKeepAlive"),
  LEASE_QUERY("Lease/LeaseTimeToLive"),
  LEASE_LIST("Lease/LeaseLeases"),
  LOGIN("Auth/Authenticate"),
  AUTH("Auth");

  final String method;
  final String label = name().toLowerCase(Locale.ROOT).replace('_', ' ');

  Kind(String method) {
    this.method = "/etcdserverpb." + method;
  }
}
