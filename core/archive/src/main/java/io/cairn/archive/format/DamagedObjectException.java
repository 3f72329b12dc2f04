// SPDX-License-Identifier: Apache-2.0
package io.cairn.archive.format;

import java.io.IOException;

/** Thrown if an archive object is missing or unusable. Retrying the read does not help. */
public final class DamagedObjectException extends IOException {
  private static final long serialVersionUID = 1L;

  private final String object;

  /**
   * Creates an exception.
   *
   * @param object the name in the object store
   * @param problem what is wrong, worded to follow the object's name in a sentence
   */
  public DamagedObjectException(String object, String problem) {
    super("object '" + object + "' " + problem);
    this.object = object;
  }

  /** Creates the exception for an object that was read intact but has invalid content. */
  public static DamagedObjectException malformed(String object, Exception cause) {
    var damage = new DamagedObjectException(object, "has invalid content: " + cause.getMessage());
    damage.initCause(cause);
    return damage;
  }

  /** The name of the object in the object store. */
  public String object() {
    return object;
  }
}
