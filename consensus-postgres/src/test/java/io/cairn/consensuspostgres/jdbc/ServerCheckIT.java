// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensuspostgres.jdbc;

import static io.cairn.consensuspostgres.journal.Client.CLUSTER;
import static io.cairn.consensuspostgres.journal.Client.createIn;
import static io.cairn.consensuspostgres.journal.Client.failure;
import static io.cairn.consensuspostgres.journal.Client.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.consensuspostgres.journal.Client;
import io.cairn.consensuspostgres.journal.Journal;
import java.util.SimpleTimeZone;
import java.util.TimeZone;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a member concludes from a server's settings and replication clients. */
@Tag("soak")
final class ServerCheckIT {
  private static final String OPTION = "--postgres-allow-async-standbys";

  @AutoClose private final PostgresServer server = PostgresServer.start();
  @AutoClose private final Journals journals = new Journals();

  ServerCheckIT() throws Exception {}

  @Test
  void walArchiverStopsNoStoreAndIsRecognizedWithThePrivilege() throws Exception {
    var _ = journals.client(server, 1);
    server.startWalArchiver("nightly");

    assertThat(journals.client(server, 2).write("x").index()).isEqualTo(1);
    assertThat(journals.logged).singleElement().asString().contains("nightly", OPTION);
    Journal another =
        journals.open(PostgresServer.url(server.address()), "another", PostgresServer.PASSWORD);
    failure(createIn(another)).hasMessageContaining(OPTION);

    server.execute("GRANT pg_read_all_stats TO cairn");

    assertThat(get(createIn(another))).isEqualTo(CLUSTER);
  }

  @Test
  void withheldViewsAndFunctionsAreReportedAndStopNothing() throws Exception {
    server.execute("REVOKE SELECT ON pg_stat_activity FROM PUBLIC");
    server.execute("REVOKE EXECUTE ON FUNCTION pg_control_system FROM PUBLIC");

    Client client = journals.client(server, 1);
    get(client.journal.trim());

    assertThat(client.write("x").index()).isEqualTo(1);
    assertThat(journals.logged).singleElement().asString().contains("pg_stat_activity");
  }

  @Test
  void timeZoneThatTheServerLacksStopsNoLogin() throws Exception {
    TimeZone original = TimeZone.getDefault();
    TimeZone.setDefault(new SimpleTimeZone(9 * 3_600_000, "Nowhere/Known"));
    try {
      assertThat(journals.client(server, 1).write("x").index()).isEqualTo(1);
      assertThat(TimeZone.getDefault().getID()).isEqualTo("Nowhere/Known");
    } finally {
      TimeZone.setDefault(original);
    }
  }

  @Test
  void disabledFsyncIsReportedUnlessCommitsWaitForNeonsStorage() throws Exception {
    server.set("fsync", "off");
    var _ = journals.client(server, 1);
    assertThat(journals.logged).singleElement().asString().contains("fsync");

    server.set("synchronous_standby_names", "walproposer");
    var _ = journals.client(server, 2);

    assertThat(journals.logged).hasSize(1);
  }
}
