// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.member;

import io.cairn.cli.command.LockTimeout;
import io.cairn.kernel.backup.DatabaseContent;
import io.cairn.kernel.backup.DatabaseFile;
import io.cairn.kernel.state.StoredNumbers;
import io.cairn.operations.BackendSource;
import io.cairn.operations.ToolException;
import io.cairn.spi.storage.StorageBackend;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageView;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.Optional;

/** A backup of what a stopped member has applied. It needs no majority and no login. */
public record StoppedBackup(
    Path dataDir, LockTimeout timeout, BackendSource backends, Optional<Path> pluginsDir) {
  /** Writes the backup, and returns its revision. */
  public long writeTo(OutputStream out) throws ToolException {
    StoppedMember member = new StoppedMember(dataDir, timeout);
    return member.locked(() -> {
      StorageBackend backend = backends.require(member.identity().backend(), pluginsDir);
      if (!backend.descriptor().offers(StorageBackend.DURABLE)) {
        throw new ToolException("the backend of '" + dataDir + "' keeps no data on the disk");
      }
      try (StorageEngine engine = member.open(backend, member.engines().current());
          StorageView view = engine.view();
          DatabaseFile database = new DatabaseFile(DatabaseContent.of(view))) {
        database.write(out, _ -> {});
        return StoredNumbers.of(view).revision();
      }
    });
  }
}
