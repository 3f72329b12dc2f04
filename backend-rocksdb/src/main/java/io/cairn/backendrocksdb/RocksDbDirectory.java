// SPDX-License-Identifier: Apache-2.0
package io.cairn.backendrocksdb;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cairn.spi.storage.StorageException;
import io.cairn.spi.storage.Table;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** Checks a directory for problems that RocksDB would silently accept. */
final class RocksDbDirectory {
  private RocksDbDirectory() {}

  /**
   * Throws if the directory has a damaged {@link Manifest} or an unknown table (S12). Also throws
   * if the directory has data files but no {@code CURRENT} file, because RocksDB would then create
   * an empty database.
   */
  static void check(Path directory, NativeDirectoryName name, List<Table> tables) {
    if (Files.notExists(directory.resolve("CURRENT"))) {
      // The CURRENT file is missing. This is harmless only if there are no data files either: the
      // directory is then new, or its creation was interrupted.
      try (DirectoryStream<Path> data = Files.newDirectoryStream(directory, "*.sst")) {
        if (data.iterator().hasNext()) {
          throw new StorageException.Damaged(
              "'" + directory + "' has data files but no file 'CURRENT'; restore the directory");
        }
      } catch (IOException e) {
        throw new StorageException.Failed("cannot read the directory '" + directory + "'", e);
      }
      return;
    }
    try (Options options = new Options()) {
      Manifest.verify(directory);
      for (byte[] stored : RocksDB.listColumnFamilies(options, name.text())) {
        String family = new String(stored, UTF_8);
        boolean known =
            family.equals("default")
                || tables.stream().anyMatch(table -> table.name().equals(family));
        if (!known) {
          throw new StorageException.Damaged(
              "'"
                  + directory
                  + "' has the table '"
                  + family
                  + "', which this version does not know");
        }
      }
    } catch (RocksDBException e) {
      throw RocksDbFailures.of("list the tables", directory, e);
    } catch (IOException e) {
      throw new StorageException.Failed("cannot read the manifest in '" + directory + "'", e);
    }
  }
}
