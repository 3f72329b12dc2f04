// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.interceptor;

import io.cairn.conformancetests.metrics.MetricProbe;
import io.cairn.conformancetests.report.Catalogue;
import io.cairn.conformancetests.report.Rule;
import java.util.List;

/** The rules of {@link io.cairn.spi.interceptor} that bind a plugin. */
final class InterceptorRules {
  static final String I1 = "I1";
  static final String I2 = "I2";
  static final String I3 = "I3";
  static final String I4 = "I4";

  static final Catalogue CATALOGUE =
      new Catalogue(
          "interceptor",
          List.of(
              Rule.must(I1, "every request is allowed or refused in time")
                  .withUntested("file or network I/O on the thread that calls checkAsync"),
              Rule.must(
                  I2,
                  "a forbidden operation is refused anywhere in a transaction, and so are other"
                      + " requests with its effect"),
              Rule.must(I3, "the bytes of a request stay unchanged"),
              Rule.must(I4, "concurrent checks decide as single ones do"),
              MetricProbe.RULE));

  private InterceptorRules() {}
}
