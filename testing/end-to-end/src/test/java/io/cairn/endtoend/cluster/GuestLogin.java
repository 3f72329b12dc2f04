// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cairn.spi.auth.LoginPlugin;
import io.cairn.spi.auth.PasswordCheck;
import io.cairn.spi.plugin.Plugin;
import io.cairn.spi.plugin.PluginContext;
import io.cairn.spi.plugin.PluginDescriptor;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;

/** A drop-in plugin that logs in the account {@code guest} with the role {@code root}. */
public final class GuestLogin implements LoginPlugin {
  @Override
  public PluginDescriptor descriptor() {
    return PluginDescriptor.of(
        "guest", PluginDescriptor.Kind.LOGIN, PluginDescriptor.SPI_VERSION, "one fixed account");
  }

  @Override
  public Optional<PasswordCheck> create(PluginContext context) {
    var guest = new PasswordCheck.Account("guest", List.of("root"));
    return Optional.of((name, _) -> Optional.of(guest).filter(_ -> name.equals(guest.user())));
  }

  /** Writes the plugin's jar into a new directory, and returns the flag that loads it. */
  static String install(Path directory) throws IOException {
    String name = GuestLogin.class.getName();
    String file = name.replace('.', '/') + ".class";
    Path jar = Files.createDirectory(directory).resolve("guest.jar");
    try (var out = new JarOutputStream(Files.newOutputStream(jar));
        InputStream code = GuestLogin.class.getResourceAsStream("/" + file)) {
      out.putNextEntry(new JarEntry(file));
      code.transferTo(out);
      out.putNextEntry(new JarEntry("META-INF/services/" + Plugin.class.getName()));
      out.write(name.getBytes(UTF_8));
    }
    return "--plugins-dir=" + directory;
  }
}
