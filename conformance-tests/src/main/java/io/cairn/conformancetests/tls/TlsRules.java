// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.tls;

import io.cairn.conformancetests.metrics.MetricProbe;
import io.cairn.conformancetests.report.Catalogue;
import io.cairn.conformancetests.report.Rule;
import java.util.List;

/** Lists the rules of the TLS contract, and notes what the suite does not test. */
final class TlsRules {
  static final String K1 = "K1";
  static final String K2 = "K2";
  static final String K3 = "K3";
  static final String K4 = "K4";
  static final String K5 = "K5";
  static final String K6 = "K6";
  static final String K7 = "K7";

  static final Catalogue CATALOGUE =
      new Catalogue(
          "tls",
          List.of(
              Rule.must(K1, "opening a TLS role loads its files, or fails and names the cause"),
              Rule.must(
                  K2,
                  "every connection gets a new SSLEngine, in client or server mode as its role"
                      + " requires"),
              Rule.must(
                  K3,
                  "clients get h2 or http/1.1 if they offer it, and are accepted if they"
                      + " offer neither"),
              Rule.must(K4, "a handshake succeeds only if the remote certificate is trusted")
                  .withUntested("expired and revoked certificates"),
              Rule.must(K5, "slow steps of a handshake run as delegated tasks"),
              Rule.must(K6, "identities come from verified certificates"),
              Rule.must(
                      K7, "renewed certificates apply to new connections; invalid ones are ignored")
                  .withUntested("connections that exist during a renewal"),
              MetricProbe.RULE));

  private TlsRules() {}
}
