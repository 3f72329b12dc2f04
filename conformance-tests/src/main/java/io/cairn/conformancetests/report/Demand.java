// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.report;

/** How strictly a contract requires a rule, in the sense of RFC 2119. */
public enum Demand {
  /** An implementation that breaks the rule does not conform. */
  MUST,
  /**
   * An implementation may break the rule only for a good reason. The report names the broken rule,
   * but the verdict does not depend on it.
   */
  SHOULD,
  /** The feature is optional. The rule applies only to implementations that offer the feature. */
  MAY
}
