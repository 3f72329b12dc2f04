// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.store;

/**
 * A range of keys, in etcd's convention of a key and a range end.
 *
 * <table>
 *   <caption>What a range end means</caption>
 *   <tr><th>end</th><th>keys</th></tr>
 *   <tr><td>empty</td><td>the single {@code key}</td></tr>
 *   <tr><td>one zero byte</td><td>every key from {@code key} on</td></tr>
 *   <tr><td>anything else</td><td>{@code key} (inclusive) to {@code end} (exclusive); no key at all
 *       if {@code end} is not greater than {@code key}</td></tr>
 * </table>
 *
 * @param key the first key
 * @param end the range end as it came with the request
 */
public record KeyRange(Bytes key, Bytes end) {

  /**
   * One zero byte. As a key, it is the smallest key. As a range end, it means "to the last key".
   */
  public static final Bytes ZERO = Bytes.of(new byte[] {0});

  /** All possible keys. */
  public static final KeyRange ALL = new KeyRange(ZERO, ZERO);

  /** The range that contains only {@code key}. */
  public static KeyRange single(Bytes key) {
    return new KeyRange(key, Bytes.EMPTY);
  }

  /** Returns the range of all keys greater than or equal to {@code key}. */
  public static KeyRange from(Bytes key) {
    return new KeyRange(key, ZERO);
  }

  /** Returns the range of all keys that begin with {@code prefix}. */
  public static KeyRange prefix(Bytes prefix) {
    for (int last = prefix.length() - 1; last >= 0; last--) {
      if (prefix.byteAt(last) != (byte) 0xff) {
        byte[] end = prefix.slice(0, last + 1).toByteArray();
        end[last]++;
        return new KeyRange(prefix, Bytes.of(end));
      }
    }
    return new KeyRange(prefix.isEmpty() ? ZERO : prefix, ZERO);
  }

  /** Whether the range selects a single key. That key need not exist. */
  public boolean isSingle() {
    return end.isEmpty();
  }

  /** Whether the range has no upper bound. */
  public boolean isOpenEnded() {
    return end.length() == 1 && end.byteAt(0) == 0;
  }

  /** Whether the range cannot contain any key, because its end is at or before its start. */
  public boolean isVoid() {
    return !isSingle() && !isOpenEnded() && end.compareTo(key) <= 0;
  }

  /** Whether a key can lie in both this range and {@code other}. */
  public boolean overlaps(KeyRange other) {
    Bytes first = key.compareTo(other.key) >= 0 ? key : other.key;
    return contains(first) && other.contains(first);
  }

  /** Whether {@code candidate} lies in the range. */
  public boolean contains(Bytes candidate) {
    if (isSingle()) {
      return candidate.equals(key);
    }
    return candidate.compareTo(key) >= 0 && (isOpenEnded() || candidate.compareTo(end) < 0);
  }
}
