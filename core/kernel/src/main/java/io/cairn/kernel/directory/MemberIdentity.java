// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.directory;

/**
 * The identity of a member, as stored in its directory.
 *
 * @param backend the name of the storage backend that wrote the directory
 * @param clusterId the cluster
 * @param memberId the member
 * @param incarnation a random number drawn when the directory was created. A member that loses its
 *     directory gets a new number, which shows that it may have forgotten its votes
 * @param boot how many times the member has been started from this directory; 0 until its first
 *     start has created the log
 */
public record MemberIdentity(
    String backend, long clusterId, long memberId, long incarnation, long boot) {
  /** Returns this identity with the boot counter incremented. */
  public MemberIdentity nextBoot() {
    return withBoot(boot + 1);
  }

  /** Returns this identity with other ids. */
  public MemberIdentity withIds(long cluster, long member) {
    return new MemberIdentity(backend, cluster, member, incarnation, boot);
  }

  /** Returns this identity with another boot counter. */
  public MemberIdentity withBoot(long other) {
    return new MemberIdentity(backend, clusterId, memberId, incarnation, other);
  }

  MemberIdentity withBackend(String other) {
    return new MemberIdentity(other, clusterId, memberId, incarnation, boot);
  }
}
