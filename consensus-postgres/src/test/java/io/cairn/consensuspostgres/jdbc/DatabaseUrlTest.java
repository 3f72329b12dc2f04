// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensuspostgres.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.spi.tls.TlsProvider;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class DatabaseUrlTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          postgres://db/store                                       | db:5432/store             | {}
          postgresql://u:p%40+w@a:1,[::1],b:3/s?connect_timeout=9   | a:1,[::1]:5432,b:3/s      | {connectTimeout=9, password=p@+w, user=u}
          jdbc:postgresql://a,b:2/s?user=u&password=p+w&ssl         | a:5432,b:2/s              | {password=p w, ssl=true, sslmode=verify-full, user=u}
          postgresql://u@db?target_session_attrs=read-write         | db:5432/u                 | {target_session_attrs=read-write, user=u}
          postgresql:///s?host=db&port=6432                         | db:6432/s                 | {}
          host=a,::1 port=1,2 dbname = s password='x ://\\' y'      | a:1,[::1]:2/s             | {password=x ://' y}
          """)
  void formsOfLibpqAndJdbcAreUnderstood(String text, String location, String properties) {
    DatabaseUrl url = DatabaseUrl.parse(text);

    assertThat(url).hasToString(location);
    assertThat(url.properties()).hasToString(properties);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "mysql://u:hunter2@db/s",
        "postgres://u:hunter2@/s",
        "postgres://u:hunter2@x@db/s",
        "postgres://u:hunter2/x@db/s",
        "postgres://u:hunter2%zz@db/s",
        "postgres://u:hunter2@db:70000/s",
        "postgres://db/s?password=x&hunter2",
        "postgres://db/s?password=x&hunter=2",
        "postgres://db/s?password:hunter2",
        "postgres://db/s&password=hunter2",
        "postgres://db/s?user=u;password=hunter2",
        "postgres://db/s?sslmode=hunter2",
        "postgres://u:1?hunter=2@db/s",
        "host=db user=u,password=hunter2",
        "host=db password=x hunter=2",
        "host=/run/postgresql dbname=s password=hunter2",
        "host=db dbname=s password='hunter2",
        "host=a,b,c port=1,2 dbname=s"
      })
  void mistakeIsRefusedWithoutThePassword(String text) {
    assertThatThrownBy(() -> DatabaseUrl.parse(text))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("URL")
        .hasMessageNotContaining("hunter")
        .hasNoCause();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "Store", "a\"; DROP SCHEMA b", "pg_temp", "1st"})
  void schemaThatIsNotAPlainNameIsRefused(String schema) {
    DatabaseUrl url = DatabaseUrl.parse("postgres://db/s");

    assertThatThrownBy(() ->
            new Database(url, schema, Optional.empty(), Optional.empty(), false, TlsProvider.NONE))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "sslmod=require",
        "sslmode=",
        "sslmode=verify",
        "sslcrldir=/crl",
        "sslcertmode=require",
        "target_session_attrs=standby",
        "replication=database",
        "oauth_issuer=x",
        "ssl_max_protocol_version=TLSv1.1",
        "sslcrl=a&sslrootcert=system",
        "sslsni=0&sslfactory=a.B",
        "hostaddr=::1,::2"
      })
  void parameterThatCannotBeHonouredIsRefusedByName(String query) {
    assertThatThrownBy(() -> DatabaseUrl.parse("postgres://u:hunter2@db/s?" + query))
        .hasMessageContaining(query.substring(0, query.indexOf('=')))
        .hasMessageNotContaining("password");
  }

  @ParameterizedTest
  @ValueSource(strings = {"PGSSLMODE", "PGSSLCRLDIR", "PGPORT", "PGSERVICE", "PGCHANNELBINDING"})
  void variableThatCannotBeHonouredIsRefusedByName(String variable) {
    assertThatThrownBy(() -> DatabaseUrl.parse("postgres://db/s", Map.of(variable, "hunter2")))
        .hasMessageContaining(variable)
        .hasMessageNotContaining("hunter2");
  }

  @Test
  void urlOverridesServiceAndServiceOverridesEnvironment(@TempDir Path home) throws IOException {
    Files.writeString(
        home.resolve(".pg_service.conf"),
        "[a]\nport=9\n[b]\n# Live.\nhost=db\nuser=no\nkeepalives=0\n[c]\nport=9\n");

    DatabaseUrl url =
        DatabaseUrl.parse(
            "user=u ssl=true",
            Map.of(
                "HOME",
                home.toString(),
                "PGSERVICE",
                "b",
                "PGHOST",
                "no",
                "PGPORT",
                "1",
                "PGSSLMODE",
                "disable"));

    assertThat(url).hasToString("db:1/u");
    assertThat(url.properties()).containsEntry("sslmode", "verify-full");
    assertThat(url.ignored()).singleElement().asString().contains("keepalives");
  }

  @ParameterizedTest
  @CsvSource({
    "PGTARGETSESSIONATTRS, standby",
    "PGCONNECT_TIMEOUT, -1",
    "PGMINPROTOCOLVERSION, 3.2"
  })
  void harmlessVariableOfAnotherProgramIsIgnoredByName(String variable, String value) {
    DatabaseUrl url = DatabaseUrl.parse("postgres://db/s", Map.of(variable, value));

    assertThat(url.ignored()).singleElement().asString().contains(variable);
    assertThat(url.properties()).doesNotContainValue(value);
  }
}
