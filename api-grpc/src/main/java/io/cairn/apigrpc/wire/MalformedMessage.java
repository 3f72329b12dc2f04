// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc.wire;

/**
 * Thrown when a request is not a valid protobuf message. The exception has no stack trace, because
 * the error is the client's.
 */
public final class MalformedMessage extends RuntimeException {

  private static final long serialVersionUID = 1L;

  private final String what;

  /** Creates the exception. {@code what} describes the problem. */
  public MalformedMessage(String what) {
    super(what, null, false, false);
    this.what = what;
  }

  /** The description of the problem. */
  public String what() {
    return what;
  }
}
