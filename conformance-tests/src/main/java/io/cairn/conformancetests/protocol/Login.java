// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.protocol;

/** The name and the password of a user. */
record Login(String user, String password) {
  /** Omits the password. */
  @Override
  public String toString() {
    return "Login[" + user + "]";
  }
}
