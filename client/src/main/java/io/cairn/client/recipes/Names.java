// SPDX-License-Identifier: Apache-2.0
package io.cairn.client.recipes;

/** Checks the name of a recipe. */
final class Names {
  private Names() {}

  /** An empty name would make the recipe own every key that begins with "/". */
  static String require(String name, String recipe) {
    if (name.isEmpty()) {
      throw new IllegalArgumentException("the name of a " + recipe + " must not be empty");
    }
    return name;
  }
}
