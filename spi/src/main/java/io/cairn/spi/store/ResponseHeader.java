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
 */
public record ResponseHeader(long clusterId, long memberId, long revision, long term) {

  /** Creates the header for a result inside a transaction. Only the revision is set. */
  public static ResponseHeader ofRevision(long revision) {
    return new ResponseHeader(0, 0, revision, 0);
  }
}
