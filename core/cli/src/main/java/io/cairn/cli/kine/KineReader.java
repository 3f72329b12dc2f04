// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.kine;

import static io.cairn.spi.store.Caller.LOCAL;

import io.cairn.internal.JsonString;
import io.cairn.operations.ProgressLine;
import io.cairn.operations.ToolException;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.KeyValue;
import io.cairn.spi.store.KeyValueFormat;
import io.cairn.spi.store.KvService;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.RangeResult;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;
import java.util.stream.Gatherers;

/**
 * Reads all keys of kine. Its keys are SQL strings, so no request may contain a zero byte or
 * invalid UTF-8.
 *
 * <p>For each page of a list, kine scans all remaining rows. The keys are therefore listed in a few
 * large pages, and the values are read one by one.
 */
final class KineReader {
  /** This many of the largest values fit into the heap twice. */
  private static final int BATCH_KEYS = 32;

  private static final int PAGES = 8;
  private static final int PAGE_BYTES = 32 << 20;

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

  private final KvService kv;
  private boolean listsKeysOnly = true;

  KineReader(KvService kv) {
    this.kv = kv;
  }

  /** Reads the current revision, and stores its records in {@code spool}. */
  KineCopy read(FileChannel spool, ProgressLine progress) throws ToolException, IOException {
    RangeResult page = listFirstKeys();
    if (page.header().clusterId() != 0) {
      throw new ToolException(
          "--from has a cluster ID, so it is not kine; use 'etcdctl snapshot save'");
    }
    requireNoOtherKeys();
    long revision = page.header().revision();
    long total = count(revision).count();
    var copy = new KineCopy(revision, spool);
    ProgressLine.Step reading = progress.rows("reading", total);
    Bytes last = KEYS.key();
    List<Bytes> unlisted = new ArrayList<>(LANDMARKS);
    while (true) {
      var listed = page.kvs().stream().map(KeyValueFormat::decode);
      for (List<KeyValue> batch : listed.gather(Gatherers.windowFixed(BATCH_KEYS)).toList()) {
        var reads = batch.stream().map(next -> get(next.key())).toList().iterator();
        for (KeyValue next : batch) {
          RangeResult alone = await(reads.next());
          // A page starts at the last key of the previous one. Only some versions return that key
          // again.
          if (copy.keyCount() == 0 || !next.key().equals(last)) {
            copy.add(withValue(next, alone, last, revision));
            unlisted.remove(next.key());
            last = next.key().compact();
          }
        }
        reading.at(copy.keyCount());
      }
      if (!page.more() || copy.keyCount() > total) {
        break;
      }
      page = list(from(last), nextPageKeys(page.kvs(), total), revision, listsKeysOnly);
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
    long revision = count(0).header().revision();
    if (revision != expected) {
      throw new ToolException(
          "kine has moved from revision %d to %d during the copy. Stop all API servers, and repeat the command. An expiring key also creates a revision; a restart of kine renews all TTLs"
              .formatted(expected, revision));
    }
  }

  /**
   * Old versions of kine list the values too, so a page is also limited by the previous one's size.
   */
  static long nextPageKeys(List<Bytes> previous, long total) {
    double recordBytes = previous.stream().mapToInt(Bytes::length).average().orElse(1);
    return Math.max(BATCH_KEYS, Math.min(total / PAGES, (long) (PAGE_BYTES / recordBytes)));
  }

  private RangeResult listFirstKeys() throws ToolException {
    try {
      return list(KEYS, BATCH_KEYS, 0, true);
    } catch (ToolException _) {
      // The oldest versions refuse to omit the values. Any other failure occurs again.
      listsKeysOnly = false;
      return list(KEYS, BATCH_KEYS, 0, false);
    }
  }

  /**
   * Lists and counts share one SQL condition, which depends on the collation. A read of one key has
   * another, so it also checks the list.
   */
  private KeyValue withValue(KeyValue listed, RangeResult alone, Bytes previous, long revision)
      throws ToolException {
    Optional<KeyValue> found = find(listed, alone);
    // Old versions of kine read with LIKE, which takes some keys for patterns.
    if (found.isEmpty() && LIKE_PATTERN.matcher(listed.key().toUtf8()).find()) {
      found = find(listed, list(from(previous), BATCH_KEYS, revision, false));
    }
    if (found.isEmpty()) {
      throw disagreement(listed.key(), revision);
    }
    return found.get();
  }

  private static Optional<KeyValue> find(KeyValue listed, RangeResult result) {
    return result.kvs().stream()
        .map(KeyValueFormat::decode)
        .filter(
            each -> each.key().equals(listed.key()) && each.modRevision() == listed.modRevision())
        .findAny();
  }

  private static KeyRange from(Bytes key) {
    return new KeyRange(key, KEYS.end());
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
    List<Bytes> others = new ArrayList<>(listSome(new KeyRange(Bytes.utf8("\1"), KEYS.key())));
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
    return listSome(new KeyRange(KEYS.end(), Bytes.utf8(Character.toString(endCharacter))));
  }

  private List<Bytes> listSome(KeyRange keys) throws ToolException {
    return list(keys, BATCH_KEYS, 0, false).kvs();
  }

  private RangeResult list(KeyRange keys, long limit, long revision, boolean keysOnly)
      throws ToolException {
    return await(
        kv.range(
            LOCAL,
            keysOnly
                ? RangeRequest.of(keys).withLimit(limit).withRevision(revision).withKeysOnly(true)
                : RangeRequest.of(keys).withLimit(limit).withRevision(revision)));
  }

  private RangeResult count(long revision) throws ToolException {
    return await(
        kv.range(LOCAL, RangeRequest.countOf(KEYS).withLimit(BATCH_KEYS).withRevision(revision)));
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
