// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.report;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The results of an examination.
 *
 * @param kit the name of the kit
 * @param subject describes the tested implementation
 * @param level the thoroughness of the run
 * @param parameters the other parameters of the run, in order
 * @param began the start time of the run
 * @param took the duration of the run
 * @param results one result per rule, in catalogue order
 * @param strays failures that belong to no rule, such as a suite that could not start
 */
public record Report(
    String kit,
    String subject,
    Level level,
    Map<String, String> parameters,
    Instant began,
    Duration took,
    List<RuleResult> results,
    List<Failure> strays) {

  static final String CAPABILITIES = "capabilities";
  static final String STOPPED = "stopped";

  private static final int UNTRIED_RULES_MAX = 20;

  /** Copies the collections. */
  public Report {
    parameters = Collections.unmodifiableMap(new LinkedHashMap<>(parameters));
    results = List.copyOf(results);
    strays = List.copyOf(strays);
  }

  /**
   * Whether the implementation meets the contract as far as it was tested: the run was not stopped,
   * at least one rule was tested, no MUST rule failed, and no other failure occurred.
   */
  public boolean conformant() {
    boolean tested = results.stream().anyMatch(result -> result.tests() > 0);
    return tested && !hasFailed() && !parameters.containsKey(STOPPED);
  }

  private boolean hasFailed() {
    return !strays.isEmpty() || !broken(Demand.MUST).isEmpty();
  }

  /** Returns the exit code: 0 if the implementation conforms, and otherwise 1. */
  public int exitCode() {
    return conformant() ? 0 : 1;
  }

  /** The rules with this outcome. */
  public List<RuleResult> resultsWith(Outcome outcome) {
    return results.stream().filter(result -> result.outcome() == outcome).toList();
  }

  /** Returns a copy of this report with the given parameters added. */
  public Report withParameters(Map<String, String> more) {
    Map<String, String> all = new LinkedHashMap<>(parameters);
    all.putAll(more);
    return new Report(kit, subject, level, all, began, took, results, strays);
  }

  /** Returns the run's parameters, in the order in which the report's header shows them. */
  Map<String, String> circumstances() {
    Map<String, String> facts = new LinkedHashMap<>();
    facts.put("kit", kit);
    facts.put("level", level.words());
    facts.put("started", began.truncatedTo(ChronoUnit.SECONDS).toString());
    facts.putAll(parameters);
    return facts;
  }

  /** Returns the verdict in one line, followed by a list of what this run did not test. */
  public String verdict() {
    StringBuilder line = new StringBuilder();
    if (parameters.containsKey(STOPPED) && !hasFailed()) {
      line.append("STOPPED");
    } else {
      line.append(conformant() ? "CONFORMANT" : "NOT CONFORMANT");
    }
    line.append(": ").append(kit).append(", ").append(subject);
    if (!broken(Demand.MUST).isEmpty()) {
      line.append(" breaks ").append(String.join(", ", broken(Demand.MUST)));
    }
    if (!strays.isEmpty()) {
      line.append("; failures that belong to no rule: ").append(strays.size());
    }
    if (!broken(Demand.SHOULD).isEmpty()) {
      line.append("; breaks SHOULD rules ").append(String.join(", ", broken(Demand.SHOULD)));
    }
    if (!broken(Demand.MAY).isEmpty()) {
      line.append("; breaks MAY rules ").append(String.join(", ", broken(Demand.MAY)));
    }
    List<String> counts = new ArrayList<>();
    for (Outcome outcome : Outcome.values()) {
      int count = resultsWith(outcome).size();
      if (count > 0 || outcome == Outcome.PASSED) {
        counts.add(count + " " + outcome.words());
      }
    }
    line.append(" (").append(String.join(", ", counts));
    line.append(String.format(Locale.ROOT, "; %.1f s)", took.toMillis() / 1000.0));
    if (!resultsWith(Outcome.NOT_APPLICABLE).isEmpty() && parameters.containsKey(CAPABILITIES)) {
      line.append("; capabilities: ").append(parameters.get(CAPABILITIES));
    }
    Remark.CAVEAT.textsIn(results).forEach(text -> line.append("; caveat: ").append(text));
    List<String> sampled = Remark.SAMPLED.textsIn(results);
    if (!sampled.isEmpty()) {
      line.append("; only sampled: ").append(String.join(", ", sampled));
    }
    List<String> untried = untried();
    if (!untried.isEmpty()) {
      line.append("; not tried: ").append(String.join(", ", untried));
    }
    return line.toString();
  }

  private List<String> untried() {
    List<String> untried = new ArrayList<>();
    if (level == Level.SMOKE) {
      untried.add("level full (this run was smoke)");
    }
    untried.addAll(Remark.NOT_TRIED.textsIn(results));
    untried.addAll(Remark.NO_OCCASION.textsIn(results));
    List<String> rules = new ArrayList<>();
    for (RuleResult result : results) {
      if (result.outcome() == Outcome.NOT_TESTED) {
        rules.add((result.tests() > 0 ? "part of " : "") + result.rule().id());
      } else if (result.notes().stream().anyMatch(note -> note.startsWith(RuleListener.SKIPPED))) {
        rules.add("part of " + result.rule().id());
      }
    }
    rules.stream().limit(UNTRIED_RULES_MAX).forEach(untried::add);
    if (rules.size() > UNTRIED_RULES_MAX) {
      untried.add("and " + (rules.size() - UNTRIED_RULES_MAX) + " more rules");
    }
    return untried;
  }

  private List<String> broken(Demand demand) {
    return resultsWith(Outcome.FAILED).stream()
        .map(RuleResult::rule)
        .filter(rule -> rule.demand() == demand)
        .map(Rule::id)
        .toList();
  }

  /** The report as JSON, with the fields of this record. */
  public String toJson() {
    return ReportJson.of(this);
  }

  /** The report as a self-contained HTML page. */
  public String toHtml() {
    return ReportPage.of(this);
  }

  /**
   * Formats the report for a terminal. Each rule has one line, followed by its failures. The
   * verdict comes last.
   */
  public String toText() {
    return ReportText.of(this);
  }
}
