// SPDX-License-Identifier: Apache-2.0
package com.example.deflate;

import io.cairn.spi.decorator.StorageDecorator;
import io.cairn.spi.decorator.ValueCodec;
import io.cairn.spi.plugin.PluginDescriptor;
import io.cairn.spi.storage.StorageBackend;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageOptions;
import io.cairn.spi.storage.Table;
import io.cairn.spi.store.Bytes;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.zip.Deflater;
import java.util.zip.InflaterInputStream;

/** Compresses stored values. The first byte of each says whether the rest is compressed. */
public final class DeflateDecorator implements StorageDecorator, ValueCodec {
  private static final byte PLAIN = 0;
  private static final byte COMPRESSED = 1;

  /** Shorter values gain too little to pay for the compressor's setup. */
  private static final int COMPRESSED_BYTES_MIN = 256;

  @Override
  public PluginDescriptor descriptor() {
    return PluginDescriptor.of(
        "deflate", PluginDescriptor.Kind.DECORATOR, PluginDescriptor.SPI_VERSION, "compression");
  }

  @Override
  public StorageEngine open(StorageBackend backend, StorageOptions options) {
    return ValueCodec.wrap(backend.open(options), this);
  }

  @Override
  public Bytes encode(Table table, Bytes key, Bytes value) {
    byte[] stored = new byte[1 + value.length()];
    if (value.length() >= COMPRESSED_BYTES_MIN) {
      try (Deflater compressor = new Deflater(Deflater.BEST_SPEED)) {
        compressor.setInput(value.array(), value.offset(), value.length());
        compressor.finish();
        int length = compressor.deflate(stored, 1, value.length());
        if (compressor.finished()) {
          stored[0] = COMPRESSED;
          return Bytes.of(stored, 0, 1 + length);
        }
      }
    }
    stored[0] = PLAIN;
    value.copyTo(stored, 1);
    return Bytes.of(stored);
  }

  @Override
  public Bytes decode(Table table, Bytes key, Bytes stored) throws IOException {
    return switch (stored.isEmpty() ? -1 : stored.byteAt(0)) {
      case PLAIN -> stored.slice(1, stored.length());
      case COMPRESSED -> {
        var rest =
            new ByteArrayInputStream(stored.array(), stored.offset() + 1, stored.length() - 1);
        try (var value = new InflaterInputStream(rest)) {
          yield Bytes.of(value.readAllBytes());
        }
      }
      default -> throw new IOException("the value has no known format");
    };
  }
}
