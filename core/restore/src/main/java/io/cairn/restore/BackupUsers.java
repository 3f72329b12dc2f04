// SPDX-License-Identifier: Apache-2.0
package io.cairn.restore;

import io.cairn.kernel.backup.BackupException;
import io.cairn.kernel.backup.BucketEntries;
import io.cairn.spi.auth.AccessTable;
import io.cairn.spi.auth.RoleRecord;
import io.cairn.spi.auth.UserRecord;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.store.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * Converts the users, roles and authentication settings in a backup to rows of the access control
 * table.
 */
final class BackupUsers {
  private static final Bytes AUTH_REVISION = Bytes.utf8("authRevision");

  private BackupUsers() {}

  /** Returns the rows of users and roles; empty if the backup never had any. */
  static List<Mutation> rows(Backup backup) throws IOException {
    List<Mutation> rows = new ArrayList<>();
    add(backup, Backup.USERS, value -> AccessTable.put(UserRecord.decode(value)), rows);
    add(backup, Backup.ROLES, value -> AccessTable.put(RoleRecord.decode(value)), rows);
    long revision = revision(backup);
    if (revision > 1) {
      rows.add(AccessTable.putRevision(revision));
    }
    if (backup.authEnabled()) {
      rows.add(AccessTable.putEnabled(true));
    }
    return rows;
  }

  private static void add(
      Backup backup, String bucket, Function<Bytes, Mutation> row, List<Mutation> rows)
      throws IOException {
    BucketEntries entries = backup.database().entries(bucket);
    Set<Bytes> keys = new TreeSet<>();
    while (entries.next()) {
      try {
        Mutation mutation = row.apply(entries.value());
        // Invalid UTF-8 is decoded as U+FFFD, so two different names may decode to the same string.
        // Reject such a backup, because one user would get the permissions of another.
        if (mutation instanceof Mutation.Put put && !keys.add(put.key())) {
          throw new IllegalArgumentException(
              "two user or role names differ only in invalid UTF-8 bytes; delete one user or role"
                  + " in etcd");
        }
        rows.add(mutation);
      } catch (IllegalArgumentException e) {
        throw BackupException.damaged(
            "'" + entries.key() + "' of bucket '" + bucket + "'", String.valueOf(e.getMessage()));
      }
    }
  }

  private static long revision(Backup backup) throws IOException {
    BucketEntries entries = backup.database().entries(Backup.AUTH);
    while (entries.next()) {
      if (entries.key().equals(AUTH_REVISION) && entries.value().length() == Long.BYTES) {
        return entries.value().asByteBuffer().getLong();
      }
    }
    return 1;
  }
}
