// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.client.CairnClient;
import io.cairn.client.Entry;
import io.cairn.client.Keys;
import io.cairn.client.Lease;
import io.cairn.distribution.standard.StandardDistribution;
import io.cairn.spi.store.Alarm;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.Operation;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.Refusal;
import io.cairn.spi.store.TxnRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The rules of an undo, which the command and the console must both follow. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class UndoRules {
  private static final String JSON =
      "{\"apiVersion\":\"v1\",\"kind\":\"K\",\"metadata\":{\"name\":\"n\"%s},\"spec\":{\"deletionTimestamp\":\"x\"}}";
  static final String ALIVE = JSON.formatted("");
  static final String TERMINATING =
      JSON.formatted(",\"deletionTimestamp\":\"2026-01-01T00:00:00Z\"");
  private static final String ALIVE_PROTOBUF = "k8s\0\022\005\012\003\012\001n";
  private static final String TERMINATING_PROTOBUF =
      "k8s\0\022\011\012\007\012\001n\112\002\010\001";
  static final String RELEASE = "secrets/shop/sh.helm.release.v1.shop.v1";
  static final String UNINSTALLING =
      "k8s\0\022\032\012\030\132\026\012\006status\022\014uninstalling";
  static final String UNINSTALLED =
      "k8s\0\022\031\012\027\132\025\012\006status\022\013uninstalled";

  final WriteFaults faults = new WriteFaults();
  HttpServer server;
  CairnClient store;
  Path directory;
  String prefix;
  private int tests;

  /** Each of these methods returns what the operator then sees. */
  abstract String previewDeletions(String revisions, String namespace) throws Exception;

  abstract String previewState(long revision, boolean isExact) throws Exception;

  abstract String previewRowOfPuts(long revision) throws Exception;

  abstract String widen(boolean isEarlier) throws Exception;

  abstract String narrow() throws Exception;

  abstract String write() throws Exception;

  abstract String resume() throws Exception;

  abstract String previewReversal() throws Exception;

  @BeforeAll
  void start(@TempDir Path temporary) throws Exception {
    directory = temporary;
    server = HttpServer.start(new StandardDistribution().with(faults), directory);
    store = CairnClient.of(server.store());
  }

  @BeforeEach
  void takeNewPrefix() {
    faults.clear();
    prefix = "/" + ++tests + "/";
  }

  @AfterAll
  void stop() {
    store.close();
    server.close();
  }

  @Test
  void eachKeyReturnsWithTheValueBeforeItsOwnDeletionAndNothingElseDoes() throws Exception {
    put("old", "a", "b", "earlier", "later", "again", "back");
    delete("earlier");
    long first = delete("a");
    put("new", "b", "c");
    delete("b");
    long last = delete("c");
    put("new", "again", "back");
    delete("again");
    delete("later");

    assertThat(previewDeletions(first + "-" + last, ""))
        .contains("to restore: 3", "changed since: 2", "after these revisions: 1")
        .containsPattern("may be routine: 1\\s+" + prefix + "c");
    write();

    assertThat(keys()).isEqualTo(Map.of("a", "old", "b", "new", "c", "new", "back", "new"));
  }

  @Test
  void previewCountsWhatLiesOutsideAndMovesEitherEdge() throws Exception {
    fill();
    put("x", "early", "late");
    long early = delete("early");
    long accident = delete("routes/");
    long late = delete("late");

    assertThat(previewDeletions(Long.toString(accident), ""))
        .contains("40 selected", "1 before, 1 after", "one minute", "0 earlier and 0 later")
        .containsPattern("before these revisions: 1\\s+" + prefix + "early\\s+at " + early)
        .containsPattern("after these revisions: 1\\s+" + prefix + "late\\s+at " + late);
    assertThat(widen(false)).contains("to restore: 41", "1 before, 0 after");
    assertThat(narrow()).contains("to restore: 40");
    assertThat(widen(true)).contains("to restore: 41", "0 before, 1 after");
    assertThat(store.list(Keys.prefix(prefix)).revision()).isEqualTo(late);
    write();

    assertThat(keys()).hasSize(41).containsKey("early");
  }

  @Test
  void previewSaysThatACompactionMayHaveCutTheChange() throws Exception {
    put("x", "a", "b");
    store.compact(delete("a"));

    assertThat(previewAccident()).contains("may lack the beginning", "--archive-url", "--backup");
  }

  @Test
  void rowOfPutsIsRevertedWithoutLaterChanges() throws Exception {
    long accident = overwriteFlags();

    assertThat(previewRowOfPuts(accident))
        .contains("to revert: 19", "changed since: 1", "20 selected", "3 after");
    write();

    assertOnlyTheFlagsAreReverted();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void objectReturnsAsItWasBeforeTheMarkOfItsNamespace(boolean selectsTheMark) throws Exception {
    String failed = JSON.formatted(",\"generation\":2");
    put(ALIVE, "namespaces/shop", "jobs/shop/a", "jobs/other/a");
    long mark = put(TERMINATING, "namespaces/shop");
    put(failed, "jobs/shop/a", "jobs/shop/a", "jobs/other/a");
    put(TERMINATING, "namespaces/shop");
    long last = delete("jobs/");
    delete("namespaces/");

    previewDeletions((selectsTheMark ? mark : last) + "-" + last, "");
    write();

    assertThat(keys()).isEqualTo(Map.of("jobs/shop/a", ALIVE, "jobs/other/a", failed));
  }

  @ParameterizedTest
  @ValueSource(strings = {"/", "/registry", "/registry/secrets/", "/registry/secrets/shop/"})
  void namespaceIsFoundWithAShorterOrLongerPrefix(String given) throws Exception {
    prefix = "/registry/";
    put("x", "secrets/shop/a", "secrets/other/shop");
    long accident = delete("");
    prefix = given;

    assertThat(previewDeletions(Long.toString(accident), "shop"))
        .containsPattern("to restore: 1\\s+/registry/secrets/shop/a");
  }

  @Test
  void keysAreCountedByFolderAndGetRevisionsOfTheirOwn() throws Exception {
    fill();
    put("x", "tokens/one");

    assertThat(previewAccident())
        .containsPattern("40 +" + prefix + "routes/\\s+1 +" + prefix + "tokens/");
    write();

    assertThat(store.list(Keys.prefix(prefix)))
        .extracting(Entry::modRevision)
        .hasSize(41)
        .doesNotHaveDuplicates();
  }

  @Test
  void returnToAStateNamesWhatItMissesOrOutdates() throws Exception {
    long before = put("old", "a", "b");
    put("new", "b", "c");
    delete("");

    assertThat(previewState(before, false))
        .containsPattern("created after.*: 1\\s+" + prefix + "c")
        .containsPattern("newer value.*: 1\\s+" + prefix + "b");
    write();

    assertThat(keys()).isEqualTo(Map.of("a", "old", "b", "old"));
  }

  @Test
  void exactReturnToAStateIsReversedExceptForLaterChanges() throws Exception {
    long before = put("old", "deleted", "changed");
    delete("deleted");
    put("new", "changed", "created", "revoked");
    previewState(before, true);
    write();
    assertThat(keys()).isEqualTo(Map.of("deleted", "old", "changed", "old"));
    put("later", "revoked");
    delete("revoked");

    previewReversal();
    write();

    assertThat(keys()).isEqualTo(Map.of("changed", "new", "created", "new"));
  }

  @Test
  void terminatingObjectReturnsAsItWasBeforeOrIsRefused() throws Exception {
    put(ALIVE, "json", "forgotten");
    put(ALIVE_PROTOBUF, "protobuf");
    store.compact(put(TERMINATING, "forgotten"));
    put(TERMINATING, "json", "json");
    put(TERMINATING_PROTOBUF, "protobuf");
    long before = put("k8s:enc:aescbc:v1:x", "secret");
    long accident = delete("");
    put(TERMINATING, "stuck");

    assertThat(previewState(before, false))
        .containsPattern("Refused, because they were terminating.*: 3");
    assertThat(previewDeletions(Long.toString(accident), ""))
        .containsPattern("Refused, because they were terminating.*: 1")
        .containsPattern("encrypted.*: 1")
        .containsPattern("still deleting.*: 1");
    write();

    assertThat(keys())
        .containsOnlyKeys("json", "protobuf", "secret", "stuck")
        .containsEntry("json", ALIVE)
        .containsEntry("protobuf", ALIVE_PROTOBUF);
  }

  @Test
  void helmReleaseReturnsAsItWasBeforeItsUninstallation() throws Exception {
    put(ALIVE_PROTOBUF, RELEASE, "secrets/shop/other");
    put(UNINSTALLING, RELEASE, "secrets/shop/other");

    previewAccident();
    write();

    assertThat(keys())
        .isEqualTo(Map.of(RELEASE, ALIVE_PROTOBUF, "secrets/shop/other", UNINSTALLING));
  }

  @Test
  void objectsThatWereOnlyMarkedAreNamedUnlessTheyAreReverted() throws Exception {
    put(UNINSTALLED, RELEASE + "0");
    long before = put(ALIVE, RELEASE, "claim", "pod");
    long release = put(UNINSTALLING, RELEASE);
    long accident = delete("pod");
    long claim = put(TERMINATING, "claim");
    put(TERMINATING, "claim");
    put(UNINSTALLED, RELEASE);

    assertThat(previewDeletions(Long.toString(accident), ""))
        .containsPattern("still deleting.*: 1\\s+" + prefix + "claim\\s+at " + claim)
        .containsPattern("as uninstalled.*: 1\\s+" + prefix + RELEASE + "\\s+at " + release);
    assertThat(previewState(before, true)).doesNotContain("still deleting", "as uninstalled");
  }

  @Test
  void namespaceSelectsNothingElse() throws Exception {
    String[] own = {
      "namespaces/specs", "pods/specs/a", "services/specs/specs/a", "example.com/dbs/specs/a"
    };
    put("x", own);
    put(
        "x",
        "namespaces/specs2",
        "specs/billing/a",
        "pods/billing/specs",
        "services/specs/billing/a",
        "example.com/specs/global",
        "example.com/specs/billing/a",
        "minions/specs");

    previewDeletions(Long.toString(delete("")), "specs");
    write();

    assertThat(keys()).containsOnlyKeys(own);
  }

  @Test
  void locksAndKeysOfEndedLeasesStayDeleted() throws Exception {
    try (Lease alive = store.lease(Duration.ofMinutes(10))) {
      store.put(prefix + "alive", "x", alive);
      store.put(prefix + Long.toHexString(alive.id()), "", alive);
      try (Lease ending = store.lease(Duration.ofMinutes(10))) {
        store.put(prefix + "ending", "x", ending);
        assertThat(previewAccident()).contains("to restore: 2", "named after their lease");
      }

      assertThat(write()).contains("expired or was revoked: 1");

      assertThat(keys()).containsOnlyKeys("alive");
    }
  }

  @Test
  void rateLimitIsAwaitedAndARefusedKeyHoldsUpNoOther() throws Exception {
    fill();
    previewAccident();
    var requests = new AtomicInteger();
    faults.set(request -> {
      if (requests.incrementAndGet() % 10 == 0) {
        throw Refusal.RESOURCE_EXHAUSTED.because("too fast");
      }
      if (!request.valuesBelow(prefix + "routes/7").isEmpty()) {
        throw Refusal.INVALID_ARGUMENT.because("not this one");
      }
    });

    assertThat(write())
        .contains("restored: 39", "not this one")
        .containsPattern("Refused by the cluster: 1\\s+" + prefix + "routes/7");

    assertThat(keys()).hasSize(39);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void interruptedUndoIsReversedWholeEvenAfterACompaction(boolean isResumed) throws Exception {
    fill();
    previewAccident();
    put("x", "routes/9");
    var requests = new AtomicInteger();
    faults.set(request -> {
      if (requests.incrementAndGet() > 5) {
        WriteFaults.applyUnseen(request, store);
        throw Refusal.INTERNAL.because("interrupted");
      }
    });
    write();
    assertThat(keys()).hasSizeBetween(7, 39);
    faults.clear();
    if (isResumed) {
      resume();
      assertThat(keys()).hasSize(40);
    }
    store.compact(put("x", "routes/0"));

    previewReversal();
    write();

    assertThat(keys()).containsOnlyKeys("routes/0", "routes/9");
  }

  @Test
  void fullStoreIsToBeSavedBeforeItIsCompacted() throws Exception {
    fill();
    previewAccident();
    server.setQuotaAlarm(Alarm.Action.ACTIVATE);
    try {
      assertThat(write()).contains("cairnutl snapshot save", "--backup FILE");
    } finally {
      server.setQuotaAlarm(Alarm.Action.DEACTIVATE);
    }
  }

  /** Returns the revision of the accident, which three intended changes follow. */
  final long overwriteFlags() {
    String[] flags = IntStream.range(0, 20).mapToObj(i -> "flag" + i).toArray(String[]::new);
    put("good", flags);
    long before = put("leaked", "password", "token");
    List<Operation> puts =
        Stream.of(flags)
            .<Operation>map(flag ->
                new PutRequest(
                    Bytes.utf8(prefix + flag), Bytes.utf8("bad"), 0, false, false, false))
            .toList();
    var _ =
        store
            .store()
            .kv()
            .txn(Caller.LOCAL, new TxnRequest(List.of(), puts, List.of()))
            .toCompletableFuture()
            .join();
    put("newer", "password", "flag0");
    delete("token");
    return before + 1;
  }

  final void assertOnlyTheFlagsAreReverted() {
    assertThat(keys())
        .hasSize(21)
        .containsEntry("password", "newer")
        .containsEntry("flag0", "newer")
        .doesNotContainValue("bad");
  }

  final long put(String value, String... keys) {
    return Stream.of(keys).mapToLong(key -> store.put(prefix + key, value)).max().orElseThrow();
  }

  /** Deletes the keys that begin with {@code start}, and returns the revision. */
  final long delete(String start) {
    store.delete(Keys.prefix(prefix + start));
    return store.list(Keys.prefix(prefix)).revision();
  }

  final Map<String, String> keys() {
    return store.list(Keys.prefix(prefix)).stream()
        .collect(Collectors.toMap(entry -> entry.key().substring(prefix.length()), Entry::value));
  }

  private void fill() {
    IntStream.range(0, 40).forEach(i -> put("x", "routes/" + i));
  }

  private String previewAccident() throws Exception {
    return previewDeletions(Long.toString(delete("")), "");
  }
}
