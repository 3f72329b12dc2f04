// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.cluster;

/**
 * Ends the registration of a new member, because an operator has already added it under another id.
 * The member must start again with that id.
 */
public final class IdAssignedException extends Exception {
  private static final long serialVersionUID = 1L;

  private final long id;

  IdAssignedException(long id) {
    super("this member was added as " + MemberIds.text(id) + "; restarting with that id");
    this.id = id;
  }

  /** The id that the cluster has given out for this member. */
  public long id() {
    return id;
  }
}
