// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.follow;

/** Something that will not come along, cannot work, or is unknown. */
sealed interface Finding {
  String ABSENT_MEMBERS = "absent-members";
  String KNOWN_URLS = "known-urls";
  String V2_KEYS = "v2-keys";
  String PASSWORDS = "passwords";
  String PASSWORD_OF = "password:";

  String text();

  /** The operator is told, and the switch goes on. */
  record Note(String text) implements Finding {}

  /** The switch is refused, unless {@code --accept} has the {@code word}. */
  record Risk(String text, String remedy, String word) implements Finding {}

  /** The switch is refused. The text includes the remedy. */
  record Obstacle(String text) implements Finding {}
}
