// SPDX-License-Identifier: Apache-2.0
package io.cairn.authrbac.login;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** Hash functions that every Java platform provides. */
final class Digests {
  private Digests() {}

  static byte[] sha256(byte[] data) {
    try {
      return MessageDigest.getInstance("SHA-256").digest(data);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("the Java runtime does not provide SHA-256", e);
    }
  }

  /** Returns an HMAC-SHA256 instance that is initialized with {@code key}. */
  static Mac keyedBy(byte[] key) {
    try {
      Mac mac = Mac.getInstance("HmacSHA256");
      mac.init(new SecretKeySpec(key, "HmacSHA256"));
      return mac;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("the Java runtime does not provide HMAC with SHA-256", e);
    }
  }
}
