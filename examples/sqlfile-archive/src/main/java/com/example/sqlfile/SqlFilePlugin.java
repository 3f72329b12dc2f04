// SPDX-License-Identifier: Apache-2.0
package com.example.sqlfile;

import io.cairn.spi.archive.ArchivePlugin;
import io.cairn.spi.archive.ObjectStore;
import io.cairn.spi.plugin.PluginContext;
import io.cairn.spi.plugin.PluginDescriptor;
import java.net.URI;
import java.nio.file.Path;

/** Archives to an SQLite file. The plugin's name is the scheme of the archive's URL. */
public final class SqlFilePlugin implements ArchivePlugin {
  @Override
  public PluginDescriptor descriptor() {
    return PluginDescriptor.of(
        "sqlfile", PluginDescriptor.Kind.ARCHIVE, PluginDescriptor.SPI_VERSION, "an SQLite file");
  }

  @Override
  public ObjectStore open(URI url, PluginContext context) {
    if (url.isOpaque() || url.getAuthority() != null) {
      throw new IllegalArgumentException(
          "the archive's URL must have the form " + url.getScheme() + ":///PATH");
    }
    return new SqlFileStore(Path.of(url.getPath()));
  }
}
