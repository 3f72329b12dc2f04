// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.cluster;

import io.cairn.internal.InvariantViolation;
import io.cairn.spi.store.Bytes;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;

/**
 * Derives the ids of members and clusters. The same addresses and token give the same ids as in
 * etcd, so operators and dashboards see familiar ids. SHA-1 only generates names here; it has no
 * security function.
 *
 * <p>An id is the first eight bytes, big endian, of the digest; ids are unsigned.
 */
public final class MemberIds {
  private MemberIds() {}

  /** Derives a founding member's ID from its peer URLs and the cluster token. */
  public static long ofInitialMember(List<String> peerUrls, String clusterToken) {
    return digest(joined(peerUrls) + clusterToken);
  }

  /**
   * Derives the ID for a member that is added to a running cluster at the time {@code unixSeconds}.
   */
  public static long ofAddedMember(List<String> peerUrls, long unixSeconds) {
    return digest(joined(peerUrls) + unixSeconds);
  }

  /**
   * Derives a new cluster's ID from the IDs of its founding members. Their order does not matter.
   */
  public static long ofCluster(List<Long> memberIds) {
    ByteBuffer ids = ByteBuffer.allocate(memberIds.size() * Long.BYTES);
    memberIds.stream().sorted(Long::compareUnsigned).forEach(ids::putLong);
    return digest(ids.array());
  }

  /**
   * Derives a restored cluster's id from the ids of its founding members and the digest of the
   * restored content. etcd does not include the content. Including it makes a restored member
   * refuse peers that were restored from different content or started empty. The member also
   * refuses the members of the original cluster.
   */
  public static long ofRestoredCluster(List<Long> memberIds, Bytes contentDigest) {
    ByteBuffer ids = ByteBuffer.allocate(memberIds.size() * Long.BYTES + contentDigest.length());
    memberIds.stream().sorted(Long::compareUnsigned).forEach(ids::putLong);
    return digest(ids.put(contentDigest.asByteBuffer()).array());
  }

  /** Formats an id as tools and logs do: lower-case hexadecimal without leading zeros. */
  public static String text(long id) {
    return Long.toHexString(id);
  }

  private static String joined(List<String> peerUrls) {
    return String.join("", peerUrls.stream().sorted().toList());
  }

  private static long digest(String text) {
    return digest(text.getBytes(StandardCharsets.UTF_8));
  }

  private static long digest(byte[] bytes) {
    try {
      return ByteBuffer.wrap(MessageDigest.getInstance("SHA-1").digest(bytes)).getLong();
    } catch (NoSuchAlgorithmException e) {
      throw new InvariantViolation("the Java runtime does not provide SHA-1: " + e);
    }
  }
}
