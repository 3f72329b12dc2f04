// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.distribution.config.ConfigException;
import io.cairn.spi.store.AuthRequest;
import io.cairn.spi.store.AuthRequest.Permission;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyRange;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class UsersFileTest {
  private static final String FILE =
      """
      roles:
        shop:
          - {access: readwrite, prefix: /café/}
          - {access: READ, key: 007}
          - {access: write, key: a, range-end: c}
          - {access: read, prefix: ""}
      users:
        root: {no-password: yes}
        no:
          password-file: shop.password
          roles: [shop]
      """;

  @TempDir Path directory;
  private final List<String> patterns = new ArrayList<>();

  private List<AuthRequest> read(String users, String password, Charset charset)
      throws IOException {
    Files.writeString(directory.resolve("shop.password"), password, charset);
    return UsersFile.read(
        Files.writeString(directory.resolve("users.yaml"), users, charset), patterns::add);
  }

  private static AuthRequest grant(Permission.Kind kind, String key, String end) {
    return new AuthRequest.RoleGrantPermission(
        "shop", new Permission(kind, new KeyRange(Bytes.utf8(key), Bytes.utf8(end))));
  }

  @Test
  void keysThatLookLikePatternsAreReported() throws IOException {
    var _ = read(FILE.replace("/café/", "/app/*").replace("007", "'${KEY}'"), "pass", UTF_8);

    assertThat(patterns)
        .map(place -> place.replaceAll(".*, ", ""))
        .containsExactly("line 3", "line 4");
  }

  @Test
  void scalarsAreTakenAsTyped() throws IOException {
    assertThat(read(FILE, "pä ss\n", UTF_8))
        .containsExactly(
            new AuthRequest.RoleAdd("root"),
            new AuthRequest.RoleAdd("shop"),
            grant(Permission.Kind.READWRITE, "/café/", "/café0"),
            grant(Permission.Kind.READ, "007", ""),
            grant(Permission.Kind.WRITE, "a", "c"),
            grant(Permission.Kind.READ, "\0", "\0"),
            new AuthRequest.UserAdd("root", "", true),
            new AuthRequest.UserGrantRole("root", "root"),
            new AuthRequest.UserAdd("no", "pä ss", false),
            new AuthRequest.UserGrantRole("no", "shop"),
            new AuthRequest.Enable());
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void filesFromWindowsMeanTheSame(Charset charset) throws IOException {
    assertThat(read("\uFEFF" + FILE.replace("\n", "\r\n"), "\uFEFFpä ss\r\n", charset))
        .isEqualTo(read(FILE, "pä ss", UTF_8));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          readwrite         | rw                      | 3  | access
          /café/            | ''                      | 3  | single value
          /café/            | “/a/”                   | 3  | quotes
          prefix: /café/    | prefx: /a               | 3  | prefx
          key: 007          | prefix: /café/          | 4  | already
          key: 007          | key: a, prefix: a       | 4  | either
          key: 007          | key: !!binary YQ==      | 4  | text
          range-end: c      | range-end: a            | 5  | range-end
          shop:             | root:                   | 3  | everything
          root:             | admin:                  | 8  | root
          yes               | false                   | 8  | password-file
          no:               | root:                   | 9  | repeated
          shop.password     | hunter2secret           | 10 | no such file
          -file: shop       | ': hunter2secret'       | 10 | password-file
          [shop]            | [shops]                 | 11 | shops
          [shop]            | [shop                   | 11 | YAML
          users:            | ---                     | 8  | second
          """)
  void errorIsRefusedWithItsLine(String right, String wrong, int line, String cause) {
    assertThatThrownBy(() -> read(FILE.replace(right, wrong), "p", UTF_8))
        .isInstanceOf(ConfigException.class)
        .hasMessageContainingAll("users.yaml", "line " + line, cause)
        .hasMessageNotContaining("hunter2");
  }

  @Test
  void unusablePasswordIsRefusedAndNotShown() {
    for (String password :
        List.of("", "\n", "hunter2\nmore", "hunter2 \r\n", "hunter2" + "é".repeat(33))) {
      assertThatThrownBy(() -> read(FILE, password, UTF_8))
          .hasMessageContaining("line 10")
          .hasMessageNotContaining("hunter2");
    }
  }

  @Test
  void numberOfRequestsIsLimited() {
    assertThatThrownBy(() -> read(FILE.replace("[shop", "[" + "shop,".repeat(10_000)), "p", UTF_8))
        .hasMessageContainingAll("line 11", "10000");
  }
}
