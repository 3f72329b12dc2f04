// SPDX-License-Identifier: Apache-2.0
package io.cairn.client;

import io.cairn.distribution.EmbeddedServer;
import io.cairn.distribution.StartException;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Starts real members in this JVM, whose leases expire in real time. */
final class Members {
  private Members() {}

  static EmbeddedServer start(Path directory, String... more) throws StartException {
    Stream<String> options =
        Stream.of(
            "--data-dir=" + directory,
            "--backend=lmdb",
            "--unsafe-no-fsync",
            "--memory-budget=1G",
            "--bcrypt-cost=4",
            "--log-level=error");
    return EmbeddedServer.start(Stream.concat(options, Stream.of(more)).toArray(String[]::new));
  }
}
