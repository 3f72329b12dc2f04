// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.store;

/**
 * The header of a result.
 *
 * @param clusterId the cluster
 * @param memberId the responding member
 * @param revision the store's revision, as etcd defines it for this type of request; 0 if the
 *     response has no revision
 * @param term the responding member's term
 * @param leaderId the leader that the responding member knows, or 0. It is a hint: that member may
 *     have ceased to lead, and need not be the one that committed the request
 */
public record ResponseHeader(
    long clusterId, long memberId, long revision, long term, long leaderId) {
  /** Creates a header that names no leader. */
  public ResponseHeader(long clusterId, long memberId, long revision, long term) {
    this(clusterId, memberId, revision, term, 0);
  }

  /** Creates the header for a result inside a transaction. Only the revision is set. */
  public static ResponseHeader ofRevision(long revision) {
    return new ResponseHeader(0, 0, revision, 0);
  }
}
