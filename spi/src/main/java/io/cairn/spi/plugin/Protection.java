// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.plugin;

import java.util.List;

/**
 * Says how the server recognizes that an operator has asked for a {@linkplain Option#protecting()
 * protecting option} (P10). Begin with {@link #STRICT} or {@link #REPLACEABLE}.
 *
 * @param otherNames names that operators write in place of the option's. They do not set it. Case
 *     and separators do not count. A name in capitals is also a variable without {@code ETCD_}
 * @param neededWith options that create the need for this one. Unless one of them is on, an empty
 *     value or another name is accepted. If the list is empty, the option is always needed
 * @param alternatives options that give the same protection. One that is set to false also says
 *     that an empty value or another name is intended
 * @param mayBeReplaced whether a setting may be overridden by another value that also protects
 * @param mayBeEmpty whether an empty value always counts as not set
 * @param isLogin whether the option adds a way to log in, which needs authentication to be enabled
 */
public record Protection(
    List<String> otherNames,
    List<String> neededWith,
    List<String> alternatives,
    boolean mayBeReplaced,
    boolean mayBeEmpty,
    boolean isLogin) {
  /** Refuses every setting that is misspelled, empty or overridden. */
  public static final Protection STRICT =
      new Protection(List.of(), List.of(), List.of(), false, false, false);

  /**
   * Like {@link #STRICT}, for an option of which every value but the default protects, such as the
   * name of a certificate. Another value may override a setting, but a list must keep all its
   * words.
   */
  public static final Protection REPLACEABLE =
      new Protection(List.of(), List.of(), List.of(), true, false, false);

  /** Copies the lists. */
  public Protection {
    otherNames = List.copyOf(otherNames);
    neededWith = List.copyOf(neededWith);
    alternatives = List.copyOf(alternatives);
  }

  /** Returns a copy with these {@link #otherNames}. */
  public Protection alsoCalled(String... names) {
    return new Protection(
        List.of(names), neededWith, alternatives, mayBeReplaced, mayBeEmpty, isLogin);
  }

  /** Returns a copy that is {@link #neededWith} these options. */
  public Protection onlyWith(String... options) {
    return new Protection(
        otherNames, List.of(options), alternatives, mayBeReplaced, mayBeEmpty, isLogin);
  }

  /** Returns a copy with these {@link #alternatives}. */
  public Protection orElse(String... options) {
    return new Protection(
        otherNames, neededWith, List.of(options), mayBeReplaced, mayBeEmpty, isLogin);
  }

  /** Returns a copy for an option that images or sample files leave empty on purpose. */
  public Protection allowingEmpty() {
    return new Protection(otherNames, neededWith, alternatives, mayBeReplaced, true, isLogin);
  }

  /** Returns a copy for an option that adds a way to log in. */
  public Protection asLogin() {
    return new Protection(otherNames, neededWith, alternatives, mayBeReplaced, mayBeEmpty, true);
  }
}
