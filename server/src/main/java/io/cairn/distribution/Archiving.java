// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.archive.archiver.ArchiveOptions;
import io.cairn.archive.archiver.Archiver;
import io.cairn.archive.format.ArchiveKeys;
import io.cairn.distribution.config.ArchiveSettings;
import io.cairn.distribution.config.ServerConfig;
import io.cairn.environment.TimedStore;
import io.cairn.kernel.Kernel;
import io.cairn.spi.archive.ObjectStore;
import io.cairn.spi.metrics.MetricRegistry;
import io.cairn.spi.plugin.PluginRegistry;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Starts and stops the continuous backup of a member. */
final class Archiving {
  /**
   * The timeout of one request. It allows an object of the usual size to be uploaded at 200 KiB/s.
   */
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(60);

  /** How long a stopping member waits for the upload of its last changes. */
  private static final long LAST_UPLOAD_SECONDS = 3;

  private final MemberParts parts;
  private final URI url;
  private final ArchiveOptions options;

  private Archiving(MemberParts parts, URI url, ArchiveOptions options) {
    this.parts = parts;
    this.url = url;
    this.options = options;
  }

  /**
   * Reads the encryption keys and creates the object store, if an archive is configured. At
   * shutdown, the object store is closed before the lanes stop, so that no lane stays blocked in a
   * call to it.
   */
  static Optional<Archiving> prepare(ServerConfig config, MemberParts parts, StartedParts started)
      throws IOException {
    ArchiveSettings settings = ArchiveSettings.of(parts.settings()).orElse(null);
    if (settings == null) {
      return Optional.empty();
    }
    ArchiveKeys keys = settings.readKeys();
    ObjectStore store = new TimedStore(parts.archive(settings), REQUEST_TIMEOUT);
    started.add("object store", store::close);
    return Optional.of(
        new Archiving(
            parts,
            settings.url(),
            ArchiveOptions.forHeap(
                parts.heapBytes(), store, keys, settings.policy(), config.cluster().forceNew())));
  }

  /** Attaches the archiver to a kernel that has not been started. */
  void attach(Kernel kernel, StartedParts started) {
    Archiver archiver = new Archiver(kernel.archiveSources(), options);
    parts.get(MetricRegistry.class).add(archiver.status());
    parts.get(PluginRegistry.class).addCheck("archive", archiver.status());
    parts
        .log()
        .info(
            "this member writes the archive while it is the leader",
            field("url", url.toString()),
            field("key-id", options.keys().toString()));
    started.add("archiver", () -> stop(archiver));
  }

  private void stop(Archiver archiver) throws InterruptedException, ExecutionException {
    try {
      archiver.stop().toCompletableFuture().get(LAST_UPLOAD_SECONDS, TimeUnit.SECONDS);
    } catch (TimeoutException e) {
      parts.log().warn("stopping before the last changes have reached the archive");
    }
  }
}
