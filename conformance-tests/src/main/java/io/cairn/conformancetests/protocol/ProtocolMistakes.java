// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.protocol;

import java.util.Map;

/**
 * Describes, for each group of protocol rules, the most likely reason why an implementation breaks
 * them.
 */
final class ProtocolMistakes {
  private static final Map<String, String> BY_SUBJECT =
      Map.ofEntries(
          Map.entry(
              "ALARM",
              "the alarm stops requests that free space or only read, or is not" + " replicated"),
          Map.entry("AUTH", "permissions are checked although authentication is off"),
          Map.entry(
              "CLUSTER",
              "the list is built from the local configuration and not from replicated" + " state"),
          Map.entry(
              "COMPACT",
              "the newest version of a key below the compacted revision is removed"
                  + " although the key still exists"),
          Map.entry(
              "COMPARE",
              "a missing key is skipped instead of being compared with version, revisions and"
                  + " lease 0"),
          Map.entry(
              "DELETE",
              "each deleted key gets a separate revision, or the end of the range is included"),
          Map.entry(
              "EVENT",
              "events are sent per key and not per revision, or events are repeated when a"
                  + " watcher catches up"),
          Map.entry("ELECT", "the leader is not the candidate with the lowest create revision"),
          Map.entry("LOCK", "a waiter proceeds before every older key under the name is deleted"),
          Map.entry(
              "PERM", "only the first key or the executed branch is checked, or a check is cached"),
          Map.entry("EXPIRY", "a renewal does not restart the lease's TTL"),
          Map.entry("FILTER", "filters are applied after the limit, or change the count"),
          Map.entry(
              "FORM",
              "an error of the decoder ends the connection, or unknown fields are" + " refused"),
          Map.entry("HEADER", "the header is filled before the request is executed"),
          Map.entry(
              "HISTORY",
              "a response differs from the reference model; the message shows the first"
                  + " difference and the seed"),
          Map.entry(
              "LEASE",
              "a lease keeps keys that were put again with another lease, or its keys"
                  + " are deleted in several revisions"),
          Map.entry(
              "LIMIT",
              "the limit counts the value alone, or another layer refuses first, with"
                  + " its own message"),
          Map.entry(
              "MAINT",
              "the hash includes data that differs between members, such as records that "
                  + "compaction has not freed yet"),
          Map.entry("ORDER", "the limit is applied before results are sorted"),
          Map.entry(
              "PUT",
              "previous values, versions or the lease are not read from the state that the put"
                  + " changes"),
          Map.entry(
              "RANGE",
              "a read is served from a state older than an acknowledged write, or 'count' and"
                  + " 'more' are computed after the limit"),
          Map.entry(
              "STREAM",
              "each message is treated as a separate range, with its own count, header or "
                  + "limit"),
          Map.entry(
              "TXN",
              "the operations of a transaction are executed as single requests: with"
                  + " several revisions, or visible one by one"),
          Map.entry(
              "WATCH",
              "requests of one stream are handled concurrently, so that responses are "
                  + "reordered"));

  private ProtocolMistakes() {}

  /**
   * Returns the likely cause of violating a rule such as {@code PUT-3}, or an empty string if no
   * cause is known.
   */
  static String of(String rule) {
    return BY_SUBJECT.getOrDefault(rule.replaceAll("-\\d+$", ""), "");
  }
}
