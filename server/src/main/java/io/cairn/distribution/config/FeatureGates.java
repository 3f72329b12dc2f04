// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution.config;

import io.cairn.distribution.config.ServerConfig.Feature;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * etcd's feature gates. {@code CompactHashCheck}, {@code InitialCorruptCheck}, {@code
 * LeaseCheckpoint} and {@code SetMemberLocalAddr} work as in etcd. The other features either
 * address stalls that do not occur in Cairn, or enable behavior that is always on.
 */
final class FeatureGates {
  private static final String ALPHA = "ALPHA";
  private static final String BETA = "BETA";

  /** The gates with their defaults. */
  private static final List<Feature> GATES =
      List.of(
          new Feature("AllAlpha", ALPHA, false),
          new Feature("AllBeta", BETA, false),
          new Feature("CompactHashCheck", ALPHA, false),
          new Feature("FastLeaseKeepAlive", BETA, true),
          new Feature("InitialCorruptCheck", ALPHA, false),
          new Feature("LeaseCheckpoint", ALPHA, false),
          new Feature("LeaseCheckpointPersist", ALPHA, false),
          new Feature("PriorityRequest", ALPHA, false),
          new Feature("SetMemberLocalAddr", ALPHA, false),
          new Feature("StopGRPCServiceOnDefrag", ALPHA, false),
          new Feature("TxnModeWriteWithSharedBuffer", BETA, true));

  private final Configuration values;

  FeatureGates(Configuration values) {
    this.values = values;
  }

  /** Rejects unknown names and values. */
  void check() {
    var _ = given();
  }

  /** All gates with their effective values. */
  List<Feature> all() {
    return GATES.stream()
        .map(gate -> new Feature(gate.name(), gate.stage(), isOpen(gate.name())))
        .toList();
  }

  /**
   * Whether the feature gate is enabled. The gate's own setting takes precedence. Next comes the
   * setting for its stage, such as {@code AllAlpha}, and finally the gate's default.
   */
  boolean isOpen(String name) {
    Feature gate =
        GATES.stream().filter(each -> each.name().equals(name)).findFirst().orElseThrow();
    Map<String, Boolean> given = given();
    Boolean own = given.get(name);
    if (own != null) {
      return own;
    }
    Boolean stage = given.get(gate.stage().equals(ALPHA) ? "AllAlpha" : "AllBeta");
    return stage == null ? gate.isOn() : stage;
  }

  /**
   * Returns the gates that the operator has set. If a gate is set more than once, the last value
   * wins.
   */
  private Map<String, Boolean> given() {
    Map<String, Boolean> given = new HashMap<>();
    for (String gate : values.words("feature-gates")) {
      if (gate.isEmpty()) {
        continue; // An empty element is ignored, as in etcd.
      }
      int equals = gate.indexOf('=');
      String name = (equals < 0 ? gate : gate.substring(0, equals)).strip();
      if (GATES.stream().noneMatch(each -> each.name().equals(name))) {
        throw ConfigException.invalid("unrecognized feature gate: " + name);
      }
      if (equals < 0) {
        throw ConfigException.invalid(
            "the feature gate " + name + " has no value; append =true or =false");
      }
      Boolean value = FlagParser.truth(gate.substring(equals + 1).strip());
      if (value == null) {
        throw ConfigException.invalid(
            "invalid feature gate " + gate + ": the value must be true or false");
      }
      given.put(name, value);
    }
    return given;
  }
}
