// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensuspostgres.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.spi.tls.TlsProvider;
import java.util.Optional;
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
          jdbc:postgresql://a,b:2/s?user=u&password=p+w&ssl         | a:5432,b:2/s              | {password=p w, ssl=true, user=u}
          postgresql://u@db?target_session_attrs=read-write         | db:5432/u                 | {user=u}
          postgresql:///s?host=db&port=6432                         | db:6432/s                 | {}
          host=a,::1 port=1,2 dbname = s password='x ://\\' y'      | a:1,[::1]:2/s             | {password=x ://' y}
          postgres://db/s?sslmode=require&sslrootcert=/ca.pem       | db:5432/s                 | {sslmode=verify-ca, sslrootcert=/ca.pem}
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
        "postgres://db/s?sslmod=require",
        "host=/run/postgresql dbname=s password=hunter2",
        "host=db dbname=s password='hunter2",
        "host=a,b,c port=1,2 dbname=s"
      })
  void mistakeIsRefusedWithoutThePassword(String text) {
    assertThatThrownBy(() -> DatabaseUrl.parse(text))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("URL")
        .hasMessageNotContaining("hunter2")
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
}
