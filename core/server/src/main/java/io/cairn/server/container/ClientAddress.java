// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.container;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.environment.FileDisk;
import io.cairn.environment.FileFailure;
import io.cairn.kernel.cluster.MemberRegistry;
import io.cairn.kernel.directory.EngineSwap;
import io.cairn.kernel.directory.MemberDirectory;
import io.cairn.kernel.directory.MemberIdentity;
import io.cairn.kernel.directory.SmallFile;
import io.cairn.operations.BackendSource;
import io.cairn.operations.OfflineEngine;
import io.cairn.operations.ToolException;
import io.cairn.restore.Seed;
import io.cairn.server.config.Configuration;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.storage.StorageBackend;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageException;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.storage.files.DirectoryLock;
import java.io.IOException;
import java.util.Optional;

/**
 * Chooses between localhost and all addresses, so that a new default does not expose an existing
 * store.
 *
 * @param disk the data directory
 */
record ClientAddress(Configuration values, FileDisk disk) {
  static final String LISTEN = "listen-client-urls";

  private static final String ADVERTISE = "advertise-client-urls";
  private static final String ALL = "http://0.0.0.0:2379";
  private static final String ADVERTISED_WITH_ALL = "http://127.0.0.1:2379";
  private static final String RECORD = MemberDirectory.MEMBER + "/LISTEN";

  /** Where the member has listened. */
  private enum Former {
    NOWHERE,
    EVERYWHERE,
    RESTRICTED,
    UNKNOWN
  }

  static Configuration everywhere(Configuration values) {
    return values.withDefault(LISTEN, ALL).withDefault(ADVERTISE, ADVERTISED_WITH_ALL);
  }

  /** Bitnami's image listens on all addresses with any command. */
  Configuration asInBitnamisImage(boolean hasPassword, BackendSource backends) {
    if (values.isGiven(LISTEN)) {
      return everywhere(values);
    }
    return switch (findFormer(backends)) {
      case EVERYWHERE -> everywhere(values);
      case NOWHERE ->
          hasPassword
              ? everywhere(values)
              : choose(true, "that is the default for a new or restored store");
      case RESTRICTED -> choose(false, "this store has not listened on all addresses");
      // With a root password, a member never begins to serve an open store.
      case UNKNOWN -> choose(hasPassword, "it is unknown where this store has listened");
    };
  }

  void record(EventLog log) {
    try {
      String scope = values.text(LISTEN).equals(ALL) ? "all\n" : "other\n";
      if (!disk.exists(RECORD) || !SmallFile.read(disk, RECORD).equals(scope)) {
        SmallFile.replace(disk, RECORD, scope);
      }
    } catch (IOException e) {
      // A member must be able to start on a full disk.
      log.warn(
          "cannot record where this member listens; set ETCD_LISTEN_CLIENT_URLS",
          field("error", FileFailure.describe(e)));
    }
  }

  private Configuration choose(boolean isEverywhere, String reason) {
    values.warn(
        "listening for clients on %s; to change that, set ETCD_LISTEN_CLIENT_URLS=%s"
            .formatted(
                isEverywhere ? "all addresses" : "localhost only",
                isEverywhere ? values.text(LISTEN) : ALL),
        "reason",
        reason);
    return isEverywhere ? everywhere(values) : values;
  }

  private Former findFormer(BackendSource backends) {
    try {
      if (disk.exists(RECORD)) {
        return SmallFile.read(disk, RECORD).equals("all\n") ? Former.EVERYWHERE : Former.RESTRICTED;
      }
      var directory = new MemberDirectory(disk, values.dataDirectory().toString());
      MemberIdentity self = directory.read().orElse(null);
      if (self == null || self.boot() == 0) {
        return Former.NOWHERE;
      }
      return isFreshlyRestored(directory, self, backends) ? Former.NOWHERE : Former.UNKNOWN;
    } catch (IOException | ToolException | StorageException | IllegalStateException e) {
      // The start reports or repairs the damage.
      values.warn(
          "cannot read where this store has listened", "error", String.valueOf(e.getMessage()));
      return Former.UNKNOWN;
    }
  }

  /** A restore counts as the first start, but leaves the member without client URLs. */
  private boolean isFreshlyRestored(
      MemberDirectory directory, MemberIdentity self, BackendSource backends)
      throws IOException, ToolException {
    if (self.boot() > 1) {
      return false;
    }
    StorageBackend backend = backends.require(self.backend(), Optional.empty());
    try (DirectoryLock _ = DirectoryLock.acquire(disk.resolve(MemberDirectory.MEMBER));
        StorageEngine engine =
            OfflineEngine.open(disk, backend, new EngineSwap(disk, directory).current())) {
      MemberRegistry registry = new MemberRegistry();
      try (StorageView view = engine.view()) {
        registry.load(view);
      }
      return registry.membership().members().stream().allMatch(each -> each.clientUrls().isEmpty())
          && Seed.isRestored(engine, self.clusterId());
    }
  }
}
