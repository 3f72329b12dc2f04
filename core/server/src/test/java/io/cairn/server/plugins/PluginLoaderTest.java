// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.plugins;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PluginLoaderTest {
  @Test
  void pluginNeverGetsTheFileOfTheServersNativeLibrary(@TempDir Path home) throws IOException {
    String file = System.mapLibraryName("engine");
    Path natives = Files.createDirectories(home.resolve("lib/native"));
    Path servers = Files.writeString(natives.resolve(file), "code");
    Path jar = home.resolve("own.jar");
    try (var out = new ZipOutputStream(Files.newOutputStream(jar))) {
      out.putNextEntry(new ZipEntry("META-INF/native/" + file));
    }
    String before = System.setProperty("java.library.path", natives.toString());

    try (var bundling = new PluginLoader(home, List.of(jar), null);
        var bare = new PluginLoader(home, List.of(), null)) {
      assertThatThrownBy(() -> bundling.findLibrary("engine"))
          .isInstanceOf(UnsatisfiedLinkError.class);
      assertThat(Path.of("" + bare.findLibrary("engine"))).isNotEqualTo(servers).hasContent("code");
      assertThat(bare.findLibrary("other")).isNull();
    } finally {
      System.setProperty("java.library.path", before);
    }
  }
}
