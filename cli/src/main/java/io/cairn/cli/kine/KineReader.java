// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.kine;

import static io.cairn.spi.store.Caller.LOCAL;

import io.cairn.operations.ProgressLine;
import io.cairn.operations.ToolException;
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
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;

/**
 * Reads all keys of kine. Its keys are SQL strings, so no request may contain a zero byte or
 * invalid UTF-8.
 */
record KineReader(KvService kv) {
  /** A page of the largest values must fit into the heap twice. */
  private static final int PAGE_KEYS = 32;

  /** The only range that all versions of kine can list. */
  private static final KeyRange KEYS = KeyRange.prefix(Bytes.utf8("/"));

  /** The state of kine's and the API server's compactions. An API server creates the key again. */
  private static final Bytes COMPACTION_KEY = Bytes.utf8("compact_rev_key");

  /** kine creates this key at its start. */
  private static final Bytes HEALTH_KEY = Bytes.utf8("/registry/health");

  /** Keys that most stores have, and that can be found without a list. */
  private static final List<Bytes> LANDMARKS =
      List.of(
          HEALTH_KEY,
          Bytes.utf8("/registry/namespaces/default"),
          Bytes.utf8("/registry/ranges/serviceips"),
          Bytes.utf8("/registry/services/specs/default/kubernetes"));

  private static final Pattern LIKE_PATTERN = Pattern.compile("[_%^\\\\]|/$");

  private static final String VERSION_ADVICE =
      "Run the version of kine that the cluster uses: from 0.16.3 on, kine cannot list a PostgreSQL"
          + " table that was created before 0.13";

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
    List<Bytes> unlisted = new ArrayList<>(LANDMARKS);
    while (true) {
      requireSameAlone(page, revision);
      for (Bytes record : page.kvs()) {
        KeyValue next = KeyValueFormat.decode(record);
        // A page starts at the last key of the previous one. Only some versions return that key
        // again.
        if (!next.key().equals(last)) {
          copy.add(next);
          unlisted.remove(next.key());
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
    for (Bytes key : unlisted) {
      if (!await(get(key)).kvs().isEmpty()) {
        throw disagreement(key, revision);
      }
    }
    if (total == (unlisted.contains(HEALTH_KEY) ? 0 : 1)) {
      throw new ToolException(
          "kine lists no keys of its clients, so the copy would be empty. Check that its --endpoint"
              + " names the cluster's database. "
              + VERSION_ADVICE);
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

  /**
   * Lists and counts share one SQL condition, which depends on the collation. A read of one key has
   * another.
   */
  private void requireSameAlone(RangeResult page, long revision) throws ToolException {
    // Old versions of kine read with LIKE, which takes some keys for patterns.
    List<Bytes> records =
        page.kvs().stream()
            .filter(record -> !LIKE_PATTERN.matcher(KeyValueFormat.key(record).toUtf8()).find())
            .toList();
    var reads = records.stream().map(record -> get(KeyValueFormat.key(record))).toList().iterator();
    for (Bytes record : records) {
      KeyValue listed = KeyValueFormat.decode(record);
      if (await(reads.next()).kvs().stream()
          .map(KeyValueFormat::decode)
          .noneMatch(alone ->
              alone.modRevision() == listed.modRevision()
                  && alone.value().equals(listed.value())
                  && alone.lease() == listed.lease())) {
        throw disagreement(listed.key(), revision);
      }
    }
  }

  private ToolException disagreement(Bytes key, long revision) throws ToolException {
    requireRevision(revision);
    return new ToolException(
        "kine's list disagrees with a read of the key %s, so the copy would be wrong. %s"
            .formatted(JsonString.quote(key.toUtf8()), VERSION_ADVICE));
  }

  private CompletionStage<RangeResult> get(Bytes key) {
    return kv.range(LOCAL, RangeRequest.of(KeyRange.single(key)));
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
    return await(kv.range(LOCAL, request));
  }

  private static RangeResult await(CompletionStage<RangeResult> response) throws ToolException {
    try {
      return response.toCompletableFuture().join();
    } catch (CompletionException e) {
      throw new ToolException(
          "cannot read from kine: " + Objects.requireNonNullElse(e.getCause(), e).getMessage(), e);
    }
  }
}
