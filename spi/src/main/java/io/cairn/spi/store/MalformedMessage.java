// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.store;

/** Thrown when bytes are not the protobuf message that is expected. */
public final class MalformedMessage extends IllegalArgumentException {
  private static final long serialVersionUID = 1L;

  /** Creates the exception, with a description of the problem. */
  public MalformedMessage(String what) {
    super(what);
  }
}
