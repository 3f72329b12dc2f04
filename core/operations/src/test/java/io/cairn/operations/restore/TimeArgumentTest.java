// SPDX-License-Identifier: Apache-2.0
package io.cairn.operations.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.time.ZoneId;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the parsing of times that users type, in Berlin's time zone. */
final class TimeArgumentTest {
  private static Instant parse(String text) {
    return TimeArgument.parse(
        text, Instant.parse("2026-12-26T15:00:00Z"), () -> ZoneId.of("Europe/Berlin"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          2026-12-26 14:05                       | 2026-12-26T13:05:00Z
          2026-07-01  9:05:30                    | 2026-07-01T07:05:30Z
          2026-12-26T14:05:30.25Z                | 2026-12-26T14:05:30.250Z
          2026-12-26 14:05 utc                   | 2026-12-26T14:05:00Z
          2026-12-26T14:05:00,5+05:30            | 2026-12-26T08:35:00.500Z
          2026-12-26 06:05:00 -0800 PST          | 2026-12-26T14:05:00Z
          2026-12-26\u00a009:05 America/New_York | 2026-12-26T14:05:00Z
          2026-10-25 02:30 +02:00                | 2026-10-25T00:30:00Z
          10m ago                                | 2026-12-26T14:50:00Z
          1h30m ago                              | 2026-12-26T13:30:00Z
          1.5 Hours ago                          | 2026-12-26T13:30:00Z
          2 days 5 s ago                         | 2026-12-24T14:59:55Z
          now                                    | 2026-12-26T15:00:00Z
          """)
  void isUnderstood(String text, Instant meant) {
    assertThat(parse(text)).isEqualTo(meant);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          2026-10-25 02:30           | occurred twice in Europe/Berlin; append the offset +02:00 or +01:00
          2026-03-29 02:30           | skipped this time
          2026-12-26 08:05 CST       | is not an unambiguous time zone
          2026-12-26 14:05 UTC+1     | is not an unambiguous time zone
          2026-12-26 2:05 PM         | use the 24-hour clock
          2026-12-26 14:05 Mars/Base | there is no time zone
          2026-12-26                 | no time of day
          14:05                      | no date
          01/12/2026 14:05           | order of day and month
          2026-02-30 14:05           | no such date
          1798293900                 | a time or a revision
          2026-12-26 16:05           | in the future
          1M ago                     | minutes or months
          10 ago                     | not a duration
          10m                        | not a time
          """)
  void isRefusedWithTheReason(String text, String reason) {
    assertThatThrownBy(() -> parse(text))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(reason);
  }
}
