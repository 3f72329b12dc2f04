// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.environment;

/** Thrown to unwind the stack when a member terminates its own process. */
public final class MemberStopped extends Error {
  private static final long serialVersionUID = 1L;

  MemberStopped(String what, Throwable cause) {
    super(what, cause);
  }
}
