// SPDX-License-Identifier: Apache-2.0
package com.example.htpasswd;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.conformancetests.login.LoginConformance;
import io.cairn.conformancetests.login.LoginFixture;
import io.cairn.conformancetests.plugin.FixedSettings;
import io.cairn.spi.auth.PasswordCheck;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.bouncycastle.crypto.generators.OpenBSDBCrypt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class HtpasswdLoginTest extends LoginConformance {
  private static final String HASH =
      OpenBSDBCrypt.generate("Secret".toCharArray(), new byte[16], 4);

  private final PasswordCheck check;

  HtpasswdLoginTest(@TempDir Path directory) throws IOException {
    String lines =
        "\ufeffann:HASH:shop, billing\r\n\r\n#bob:HASH\r\nold:$apr1$a$b\r\nguest:HASH\r\n";
    Path file = Files.writeString(directory.resolve("htpasswd"), lines.replace("HASH", HASH));
    var plugin = new HtpasswdLogin();
    check =
        plugin
            .create(FixedSettings.context(plugin, Map.of("htpasswd-file", file.toString())))
            .orElseThrow();
  }

  @Override
  protected LoginFixture fixture() {
    return () -> new LoginFixture.Subject(check, "ann", "Secret");
  }

  @Test
  void rolesFollowTheHash() throws IOException {
    assertThat(check.check("ann", "Secret"))
        .contains(new PasswordCheck.Account("ann", List.of("billing", "shop")));
    assertThat(check.check("guest", "Secret"))
        .contains(new PasswordCheck.Account("guest", List.of()));
  }

  @Test
  void commentsAndOtherKindsOfHashesAreNotAccounts() throws IOException {
    for (String name : List.of("bob", "#bob", "old")) {
      assertThat(check.check(name, "Secret")).as(name).isEmpty();
    }
  }
}
