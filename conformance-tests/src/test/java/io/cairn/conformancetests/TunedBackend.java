// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests;

import io.cairn.spi.plugin.Option;
import io.cairn.spi.plugin.PluginContext;
import io.cairn.spi.plugin.PluginDescriptor;
import io.cairn.spi.plugin.Settings;
import io.cairn.spi.storage.StorageBackend;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageException;
import io.cairn.spi.storage.StorageOptions;
import java.util.List;

/** A backend that works only after it has been configured with pages of 4 KiB. */
public record TunedBackend(long pageBytes) implements StorageBackend {
  public TunedBackend() {
    this(0);
  }

  @Override
  public PluginDescriptor descriptor() {
    return PluginDescriptor.of(
        "tuned",
        PluginDescriptor.Kind.STORAGE,
        PluginDescriptor.SPI_VERSION,
        "has options",
        DURABLE);
  }

  @Override
  public List<Option> options() {
    return List.of(
        Option.number("tuned-page-bytes", 512, "Size of a page."),
        Option.flag("tuned-verify", "Verify pages."),
        Option.text("tuned-url", "Where to report."),
        Option.text("tuned-key", "The key.").asSecret());
  }

  @Override
  public void check(Settings settings) {
    if (settings.number("tuned-page-bytes") == 0) {
      throw new IllegalArgumentException("--tuned-page-bytes must be positive");
    }
  }

  @Override
  public StorageBackend configure(PluginContext context) {
    return new TunedBackend(context.settings().number("tuned-page-bytes"));
  }

  @Override
  public StorageEngine open(StorageOptions options) {
    if (pageBytes != 4096) {
      throw new StorageException.Failed("pages of " + pageBytes + " bytes", null);
    }
    return new ModelBackend().open(options);
  }
}
