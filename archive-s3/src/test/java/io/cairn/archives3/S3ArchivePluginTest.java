// SPDX-License-Identifier: Apache-2.0
package io.cairn.archives3;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Wrong options are refused before any request is made. */
final class S3ArchivePluginTest {
  @TempDir Path directory;

  private static void open(String url, String option, String value) {
    Map<String, String> given = new TreeMap<>(Map.of(S3ArchivePlugin.ENDPOINT, "http://127.0.0.1"));
    given.put(option, value);
    new GivenSettings(given).open(url).close();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          s3:///prefix        | archive-s3-region     | here                     | must name a bucket
          s3://localhost:9000 | archive-s3-region     | here                     | --archive-s3-endpoint names the server
          s3://bucket         | archive-s3-endpoint   | localhost:9000           | must be a URL
          s3://bucket         | archive-s3-endpoint   | http://a:hunter2@localhost | without credentials
          s3://bucket         | archive-s3-addressing | dns                      | auto, path or virtual-host
          s3://bucket         | archive-s3-ca-file    | ca.pem                   | does not begin with https://
          s3://bucket         | archive-s3-endpoint   | https://minio_1:9000     | underscore
          s3://bucket         | archive-s3-endpoint   | http://127.0.0.1:90000   | port
          s3://bucket         | archive-s3-sse        | hunter2                  | --archive-s3-sse must be
          s3://bucket         | archive-s3-sse-kms-key-id | alias/a              | needs --archive-s3-sse
          s3://b--use1-az4--x-s3 | archive-s3-region  | here                     | directory bucket
          """)
  void wrongOptionIsNamed(String url, String option, String value, String message) {
    assertThatThrownBy(() -> open(url, option, value))
        .hasMessageContaining(message)
        .hasMessageNotContaining("hunter2");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "hunter2",
        "aws_secret_access_key=hunter2",
        "[other]\naws_access_key_id=a\naws_secret_access_key=hunter2"
      })
  void unusableCredentialsFileIsNamedAndNotQuoted(String content) throws IOException {
    Path file = Files.writeString(directory.resolve("credentials"), content);

    assertThatThrownBy(() -> open("s3://bucket", S3ArchivePlugin.CREDENTIALS_FILE, file.toString()))
        .hasMessageContaining(file + "' needs a section [default]")
        .hasMessageNotContaining("hunter2");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "hunter2", "-----BEGIN CERTIFICATE-----hunter2-----END CERTIFICATE-----"})
  void unusableCaFileIsNamed(String content) throws IOException {
    Path file = Files.writeString(directory.resolve("ca.pem"), content);
    GivenSettings settings =
        new GivenSettings(
            Map.of(
                S3ArchivePlugin.ENDPOINT,
                "https://127.0.0.1",
                S3ArchivePlugin.CA_FILE,
                file.toString()));

    assertThatThrownBy(() -> settings.open("s3://bucket"))
        .hasMessageContainingAll("--archive-s3-ca-file", file.toString())
        .hasMessageNotContaining("hunter2");
  }
}
