// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.transport;

import io.cairn.conformancetests.metrics.MetricProbe;
import io.cairn.conformancetests.report.Catalogue;
import io.cairn.conformancetests.report.Rule;
import java.util.List;

/** Lists the rules of the transport contract, and notes what the suite does not test. */
final class TransportRules {
  static final String T1 = "T1";
  static final String T2 = "T2";
  static final String T3 = "T3";
  static final String T4 = "T4";
  static final String P1 = "P1";
  static final String P2 = "P2";
  static final String P4 = "P4";

  static final Catalogue CATALOGUE =
      new Catalogue(
          "transport",
          List.of(
              Rule.must(
                      T1,
                      "a transport decodes requests and encodes results; all checks are in the"
                          + " store")
                  .withUntested(
                      "TLS, and the results of streamed ranges, backups, locks and elections, which"
                          + " the protocol kit tests on a whole server"),
              Rule.must(
                  T2,
                  "start returns when every address is bound and served; if one cannot be bound"
                      + " nothing stays bound"),
              Rule.must(
                  T3,
                  "drain ends watches, lets running calls finish and takes no new ones; stop"
                      + " ends everything and releases the addresses"),
              Rule.must(T4, "a malformed or hostile request affects no other connection")
                  .withUntested("floods: many connections, many streams, slow readers"),
              Rule.must(P1, "a descriptor is constant and names the plugin's kind"),
              Rule.must(
                  P2, "a descriptor contains the SPI version that the plugin was compiled against"),
              Rule.must(P4, "a name consists of lower-case letters, digits and hyphens"),
              MetricProbe.RULE));

  private TransportRules() {}
}
