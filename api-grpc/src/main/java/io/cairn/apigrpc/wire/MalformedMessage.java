// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc.wire;

/**
 * A request's bytes are not a protobuf message. It has no stack trace, because it is the client's
 * error.
 */
public final class MalformedMessage extends RuntimeException {

  private static final long serialVersionUID = 1L;

  private final String what;

  /** The message describes the problem. */
  public MalformedMessage(String what) {
    super(what, null, false, false);
    this.what = what;
  }

  /** The description of the problem. */
  public String what() {
    return what;
  }
}
