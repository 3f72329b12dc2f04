// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.report;

import com.google.gson.GsonBuilder;
import java.util.List;
import java.util.Map;

/** A report in the form of its JSON document. The component names are the field names. */
record ReportJson(
    String kit,
    String subject,
    String level,
    boolean conformant,
    String verdict,
    String began,
    long tookMillis,
    Map<String, String> parameters,
    List<Result> results,
    List<Failure> strays) {
  record Result(
      String rule,
      Demand demand,
      String sentence,
      Outcome outcome,
      int tests,
      String untested,
      List<String> notes,
      List<Failure> failures) {}

  static String of(Report report) {
    var document =
        new ReportJson(
            report.kit(),
            report.subject(),
            report.level().words(),
            report.conformant(),
            report.verdict(),
            report.began().toString(),
            report.took().toMillis(),
            report.parameters(),
            report.results().stream().map(ReportJson::result).toList(),
            report.strays());
    return new GsonBuilder().disableHtmlEscaping().create().toJson(document) + "\n";
  }

  private static Result result(RuleResult result) {
    Rule rule = result.rule();
    return new Result(
        rule.id(),
        rule.demand(),
        rule.sentence(),
        result.outcome(),
        result.tests(),
        rule.untested(),
        result.notes(),
        result.failures());
  }
}
