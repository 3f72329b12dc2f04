// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.kine;

import static io.cairn.spi.store.Caller.LOCAL;

import io.cairn.cli.command.ProgressLine;
import io.cairn.cli.command.ToolException;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.KeyValue;
import io.cairn.spi.store.KeyValueFormat;
import io.cairn.spi.store.KvService;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.RangeResult;
import io.cairn.spi.text.JsonString;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionException;

/**
 * Reads all keys of kine. Its keys are SQL strings, so no request may contain a zero byte or
 * invalid UTF-8.
 */
record KineReader(KvService kv) {
  /** A page of the largest values must fit into the heap. */
  private static final int PAGE_KEYS = 64;

  /** The only range that all versions of kine can list. */
  private static final KeyRange KEYS = KeyRange.prefix(Bytes.utf8("/"));

  /** The state of kine's and the API server's compactions. An API server creates the key again. */
  private static final Bytes COMPACTION_KEY = Bytes.utf8("compact_rev_key");

  /** Reads the current revision, and stores its records in {@code spool}. */
  KineCopy read(FileChannel spool, ProgressLine progress) throws ToolException, IOException {
    RangeResult page = list(KEYS, 0);
    if (page.header().clusterId() != 0) {
      throw new ToolException(
          "--from has a cluster ID, so it is not kine; use 'etcdctl snapshot save'");
    }
    requireNoOtherKeys();
    long revision = page.header().revision();
    long total = send(KEYS, revision, true).count();
    var copy = new KineCopy(revision, spool);
    ProgressLine.Step reading = progress.rows("reading", total);
    Bytes last = Bytes.EMPTY;
    while (true) {
      for (Bytes record : page.kvs()) {
        KeyValue next = KeyValueFormat.decode(record);
        // A page starts at the last key of the previous one. Only some versions return that key
        // again.
        if (!next.key().equals(last)) {
          copy.add(next);
          last = next.key().compact();
        }
      }
      reading.at(copy.keyCount());
      if (!page.more() || copy.keyCount() > total) {
        break;
      }
      page = list(new KeyRange(last, KEYS.end()), revision);
    }
    requireRevision(revision);
    if (copy.keyCount() != total) {
      throw new ToolException(
          "kine counts %d keys, but has listed %d; upgrade kine".formatted(total, copy.keyCount()));
    }
    reading.end();
    return copy;
  }

  void requireRevision(long expected) throws ToolException {
    long revision = send(KEYS, 0, true).header().revision();
    if (revision != expected) {
      throw new ToolException(
          "kine has moved from revision %d to %d during the copy. Stop all API servers, and repeat the command. An expiring key also creates a revision; a restart of kine renews all TTLs"
              .formatted(expected, revision));
    }
  }

  private void requireNoOtherKeys() throws ToolException {
    List<Bytes> others = new ArrayList<>(list(new KeyRange(Bytes.utf8("\1"), KEYS.key()), 0).kvs());
    try {
      others.addAll(listAfterKeys(Character.MAX_CODE_POINT));
    } catch (ToolException _) {
      // On MySQL the column is ASCII. Any other failure occurs again.
      others.addAll(listAfterKeys(Byte.MAX_VALUE));
    }
    for (Bytes record : others) {
      Bytes key = KeyValueFormat.key(record);
      if (!KEYS.contains(key) && !key.startsWith(COMPACTION_KEY)) {
        throw new ToolException(
            "kine has the key "
                + JsonString.quote(key.toUtf8())
                + ", but only keys that begin with '/' can be copied; delete or rename the others");
      }
    }
  }

  private List<Bytes> listAfterKeys(int endCharacter) throws ToolException {
    return list(new KeyRange(KEYS.end(), Bytes.utf8(Character.toString(endCharacter))), 0).kvs();
  }

  private RangeResult list(KeyRange keys, long revision) throws ToolException {
    return send(keys, revision, false);
  }

  private RangeResult send(KeyRange keys, long revision, boolean countOnly) throws ToolException {
    var request =
        new RangeRequest(
            keys,
            PAGE_KEYS,
            revision,
            RangeRequest.SortOrder.NONE,
            RangeRequest.SortTarget.KEY,
            false,
            false,
            countOnly,
            0,
            0,
            0,
            0);
    try {
      return kv.range(LOCAL, request).toCompletableFuture().join();
    } catch (CompletionException e) {
      throw new ToolException(
          "cannot read from kine: " + Objects.requireNonNullElse(e.getCause(), e).getMessage(), e);
    }
  }
}
