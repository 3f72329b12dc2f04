// SPDX-License-Identifier: Apache-2.0
package io.cairn.virtualtime;

/** Thrown to unwind the stack when the process of a member ends. */
public final class MemberStopped extends Error {
  private static final long serialVersionUID = 1L;

  public MemberStopped(String what, Throwable cause) {
    super(what, cause);
  }
}
