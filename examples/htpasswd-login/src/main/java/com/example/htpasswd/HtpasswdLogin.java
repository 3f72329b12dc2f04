// SPDX-License-Identifier: Apache-2.0
package com.example.htpasswd;

import io.cairn.spi.auth.*;
import io.cairn.spi.plugin.*;
import java.nio.file.*;
import java.util.*;
import org.bouncycastle.crypto.generators.OpenBSDBCrypt;

/**
 * Verifies passwords against a file created with {@code htpasswd -B}. The file is read at each
 * login.
 */
public final class HtpasswdLogin implements LoginPlugin {
  @Override
  public PluginDescriptor descriptor() {
    return PluginDescriptor.of(
        "htpasswd", PluginDescriptor.Kind.LOGIN, PluginDescriptor.SPI_VERSION, "an htpasswd file");
  }

  @Override
  public List<Option> options() {
    return List.of(
        Option.text("htpasswd-file", "File with lines of NAME:BCRYPT-HASH:ROLE,ROLE.")
            .protecting());
  }

  @Override
  public Optional<PasswordCheck> create(PluginContext context) {
    return context.settings().path("htpasswd-file").map(HtpasswdLogin::checkOf);
  }

  static PasswordCheck checkOf(Path file) {
    return (name, password) -> {
      List<List<String>> accounts =
          Files.readAllLines(file).stream()
              .map(line -> line.replace("\ufeff", "").strip())
              .filter(line -> line.matches("[^#:,][^:,]*:\\$2[aby]\\$[^:,]{56}(:.*)?"))
              .map(line -> List.of(line.split("\\s*[:,]\\s*")))
              .toList();
      // An unknown name is checked against another's hash, or its speed would reveal that it is
      // unknown.
      return accounts.stream()
          .filter(fields -> fields.get(0).equals(name))
          .findFirst()
          .or(() -> accounts.stream().findFirst())
          .filter(fields -> OpenBSDBCrypt.checkPassword(fields.get(1), password.toCharArray()))
          .filter(fields -> fields.get(0).equals(name))
          .map(fields -> new PasswordCheck.Account(name, fields.subList(2, fields.size())));
    };
  }
}
