// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.config;

import io.cairn.distribution.config.ConfigException;
import io.cairn.environment.OptionValues;
import io.cairn.environment.TypedText;
import io.cairn.server.option.Flag;
import io.cairn.server.option.OptionSection;
import io.cairn.server.option.Setting;
import io.cairn.spi.plugin.Option;
import io.cairn.spi.plugin.Settings;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * etcd's feature gates. {@code CompactHashCheck}, {@code InitialCorruptCheck}, {@code
 * LeaseCheckpoint} and {@code SetMemberLocalAddr} work as in etcd. The other features either
 * address stalls that do not occur in Cairn, or enable behavior that is always on.
 */
public final class FeatureGates {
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
          new Feature("NonBlockingDefrag", BETA, true),
          new Feature("PriorityRequest", ALPHA, false),
          new Feature("SetMemberLocalAddr", ALPHA, false),
          new Feature("StopGRPCServiceOnDefrag", ALPHA, false),
          new Feature("TxnModeWriteWithSharedBuffer", BETA, true));

  static final OptionSection SECTION = new OptionSection("Feature gates");

  static final Flag<Map<String, Boolean>> GIVEN =
      SECTION.add(
          Option.text("feature-gates", "Features to turn on or off: Name=true[,Name=false...]."),
          FeatureGates::given);

  public static final Setting<List<Feature>> ALL = SECTION.derive(FeatureGates::all);
  public static final Setting<Boolean> COMPACT_HASH_CHECK = gate("CompactHashCheck");
  public static final Setting<Boolean> INITIAL_CORRUPT_CHECK = gate("InitialCorruptCheck");
  public static final Setting<Boolean> LEASE_CHECKPOINT = gate("LeaseCheckpoint");
  public static final Setting<Boolean> SET_MEMBER_LOCAL_ADDR = gate("SetMemberLocalAddr");

  /** A feature gate, whose stage is {@code ALPHA} or {@code BETA}. */
  public record Feature(String name, String stage, boolean isOn) {}

  private FeatureGates() {}

  private static Setting<Boolean> gate(String name) {
    return SECTION.derive(values -> isOpen(values, name));
  }

  private static List<Feature> all(Settings values) {
    return GATES.stream()
        .map(gate -> new Feature(gate.name(), gate.stage(), isOpen(values, gate.name())))
        .toList();
  }

  /**
   * Whether the feature gate is enabled. The gate's own setting takes precedence. Next comes the
   * setting for its stage, such as {@code AllAlpha}, and finally the gate's default.
   */
  private static boolean isOpen(Settings values, String name) {
    Feature gate =
        GATES.stream().filter(each -> each.name().equals(name)).findFirst().orElseThrow();
    Map<String, Boolean> given = GIVEN.of(values);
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
  private static Map<String, Boolean> given(Settings values, String option) {
    Map<String, Boolean> given = new HashMap<>();
    for (String gate : values.words(option)) {
      if (gate.isEmpty()) {
        continue; // An empty element is ignored, as in etcd.
      }
      int equals = gate.indexOf('=');
      String name = (equals < 0 ? gate : gate.substring(0, equals)).strip();
      if (GATES.stream().noneMatch(each -> each.name().equals(name))) {
        throw ConfigException.invalid("unrecognized feature gate: " + TypedText.name(name));
      }
      if (equals < 0) {
        throw ConfigException.invalid(
            "the feature gate " + name + " has no value; append =true or =false");
      }
      Boolean value = OptionValues.truth(gate.substring(equals + 1).strip());
      if (value == null) {
        throw ConfigException.invalid(
            "invalid feature gate " + name + ": the value must be true or false");
      }
      given.put(name, value);
    }
    return given;
  }
}
