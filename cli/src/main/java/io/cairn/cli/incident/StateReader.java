// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.incident;

import io.cairn.client.CairnClient;
import io.cairn.client.Entry;
import io.cairn.client.Keys;
import io.cairn.client.Listing;
import io.cairn.client.Watch;
import io.cairn.kernel.records.RevisionKey;
import io.cairn.restore.RestoreSource;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyValue;
import io.cairn.spi.store.KeyValueFormat;
import java.io.IOException;
import java.util.regex.Pattern;

/** Copies the selected keys of a former state from the history, a backup or the archive. */
record StateReader(Bytes prefix, Pattern pattern) {
  /** Returns the revision that was read, which is the newest if {@code revision} is 0. */
  long fromCluster(CairnClient client, long revision, SavedKeys target) {
    Keys keys = Keys.prefix(prefix.toByteArray());
    Listing listing = revision == 0 ? client.list(keys) : client.list(keys, revision);
    for (Entry each : listing) {
      Bytes key = Bytes.of(each.keyBytes());
      if (selects(key)) {
        target.put(
            new KeyValue(
                key,
                each.createRevision(),
                each.modRevision(),
                each.version(),
                Bytes.of(each.valueBytes()),
                each.lease()));
      }
    }
    return listing.revision();
  }

  /** Returns the revision that was read, which is the newest if {@code revision} is 0. */
  long fromRecords(RestoreSource source, long revision, SavedKeys target) throws IOException {
    long newest =
        Math.max(
            source.compactRevision(),
            source.history((revisionKey, record) -> {
              RevisionKey at = RevisionKey.parse(revisionKey);
              KeyValue kv = KeyValueFormat.decode(record);
              if ((revision == 0 || at.main() <= revision) && selects(kv.key())) {
                if (at.tombstone()) {
                  target.remove(kv.key());
                } else {
                  target.put(kv);
                }
              }
            }));
    if (revision != 0 && (revision < source.compactRevision() || revision > newest)) {
      throw new IOException(
          "the backup has only the revisions %d to %d"
              .formatted(Math.max(1, source.compactRevision()), newest));
    }
    return revision == 0 ? newest : revision;
  }

  /**
   * Copies the last change of each key after {@code revision}, without its value. A deletion has
   * the version 0.
   */
  void changedAfter(CairnClient client, long revision, SavedKeys target) {
    try (Watch watch =
        client.watch(
            Keys.prefix(prefix.toByteArray()),
            revision + 1,
            change ->
                target.put(
                    new KeyValue(
                        Bytes.of(change.keyBytes()),
                        0,
                        change.revision(),
                        change.isDeletion() ? 0 : 1,
                        Bytes.EMPTY,
                        0)))) {
      watch.sync();
    }
  }

  private boolean selects(Bytes key) {
    return key.startsWith(prefix) && pattern.matcher(key.toUtf8()).find();
  }
}
