// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.migration;

import static io.cairn.endtoend.migration.KineImitation.Version.CURRENT;
import static io.cairn.endtoend.migration.Store.delete;
import static io.cairn.endtoend.migration.Store.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.apiprotos.etcdserverpb.RangeRequest;
import io.cairn.apiprotos.etcdserverpb.RangeResponse;
import io.cairn.endtoend.Concurrent;
import io.cairn.endtoend.Etcdctl;
import io.cairn.endtoend.GrpcClient;
import io.cairn.endtoend.migration.KineImitation.Version;
import io.cairn.endtoend.wrong.Fault;
import io.cairn.environment.FreePorts;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyValue;
import io.cairn.spi.store.KeyValueFormat;
import io.cairn.spi.store.PutRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A copy of kine is complete, or no file is written. */
@Concurrent
final class KineIT {
  @TempDir Path directory;
  @TempDir Path backups;
  @AutoClose private Migrations test;
  private Store store;

  @BeforeEach
  void start() throws Exception {
    test = new Migrations(directory);
    store = test.cairn();
    store.fill("/registry/", 150);
  }

  @ParameterizedTest
  @EnumSource
  void copyHasTheKeysRevisionsAndTtls(Version version) throws Exception {
    store.grant(1, 3660);
    store.grant(2, 3660);
    store.write(put("/registry/1", 1));
    store.write(put("/registry/events/é", 2));
    store.write(put("/registry/roles/a-b", 0));
    store.write(put("/registry/roles/a_b", 0));
    store.write(delete("/registry/7", ""));
    List<KeyValue> expected =
        store.all().kvs().stream()
            .map(KeyValueFormat::decode)
            .map(kv ->
                new KeyValue(
                    kv.key(),
                    kv.createRevision(),
                    kv.modRevision(),
                    1,
                    kv.value(),
                    kv.lease() == 0 ? 0 : 3660))
            .toList();
    store.write(put("compact_rev_key", 0));

    assertThat(copy(kine(version)).succeeds()).contains("reading: ").doesNotContain("\twarn\t");

    Path data = directory.resolve("restored");
    new Etcdctl(store.url()).ok("snapshot", "restore", backups + "/kine.db", "--data-dir=" + data);
    Store restored = test.etcd("--data-dir=" + data);
    assertThat(restored.all().kvs()).map(KeyValueFormat::decode).isEqualTo(expected);
    assertThat(restored.leases()).isEqualTo(Map.of(3660L, 3660L));
    assertThat(restored.revision())
        .isEqualTo(store.revision())
        .isEqualTo(restored.hash().compactRevision());
    assertThat(backups.toFile().list()).containsExactly("kine.db");
  }

  @ParameterizedTest
  @EnumSource
  @Tag("soak")
  void scansOfKineGrowInProportionToItsKeys(Version version) throws Exception {
    store.fill("/registry/a/", 250);
    long ofFew = rowsScannedByACopy(version);

    store.fill("/registry/b/", 1600);

    assertThat(rowsScannedByACopy(version)).as("for five times the keys").isLessThan(6 * ofFew);
  }

  private long rowsScannedByACopy(Version version) throws Exception {
    KineImitation kine = kine(version);
    copy(kine).succeeds();
    Files.delete(backups.resolve("kine.db"));
    return kine.scannedRows();
  }

  @Test
  @Tag("soak")
  void objectAboveTheDefaultLimitCanBeWrittenWithTheAdvisedOne() throws Exception {
    var large =
        new PutRequest(Bytes.utf8("/large"), Bytes.of(new byte[1_800_000]), 0, false, false, false);
    store = test.cairn("http", FreePorts.next(), "--max-request-bytes=2097152");
    store.write(large);

    String output = copy(kine(CURRENT)).succeeds();

    Matcher advice = Pattern.compile("--max-request-bytes\\D+(\\d+)").matcher(output);
    assertThat(advice.find()).as("%s", output).isTrue();
    Store advised = test.cairn("http", FreePorts.next(), "--max-request-bytes=" + advice.group(1));
    advised.write(large);
    assertThat(advised.all().count()).isOne();
  }

  @ParameterizedTest
  @ValueSource(strings = {"#before", "zafter", "éafter"})
  @Tag("soak")
  void keyOutsideTheRangeIsRefused(String key) throws Exception {
    store.write(put(key, 0));

    assertRefused(kine(CURRENT), key.substring(1));
  }

  /** In the collation of an old table, no key lies between "/" and "0". */
  @Test
  @Tag("soak")
  void tableThatKineCannotListIsRefused() throws Exception {
    store.write(put("/registry/health", 0));

    assertRefused(withLists(list -> list.clearKvs().clearCount().clearMore()), "/registry/health");
  }

  @Test
  @Tag("soak")
  void listWithAnOutdatedRowIsRefused() throws Exception {
    assertRefused(
        withLists(list -> list.getKvsBuilderList().forEach(kv -> kv.setModRevision(1))),
        "/registry/0");
  }

  @Test
  @Tag("soak")
  void emptyCopyIsRefused() throws Exception {
    store.write(delete("/", "0"));
    assertRefused(kine(CURRENT), "empty");

    store.write(put("/registry/health", 0));
    assertRefused(kine(CURRENT), "empty");
  }

  @Test
  @Tag("soak")
  void writeDuringTheCopyIsRefused() throws Exception {
    Fault kine = kine(CURRENT);

    assertRefused(
        Fault.answering((request, right) -> {
          store.write(put("/registry/late", 0));
          return kine.answer(request, right);
        }),
        "API servers");
  }

  @Test
  @Tag("soak")
  void eachCommandNamesTheRightOneForTheOtherStore() throws Exception {
    assertRefused(Fault.NONE, "snapshot save");
    assertThat(test.follow(test.behind(store, kine(CURRENT)), store).fails()).contains("from-kine");
  }

  private void assertRefused(Fault kine, String cause) throws Exception {
    assertThat(copy(kine).fails()).contains(cause);
    assertThat(backups).isEmptyDirectory();
  }

  private Fault withLists(Consumer<RangeResponse.Builder> change) {
    Fault kine = kine(CURRENT);
    return Fault.answering((request, right) -> {
      var response = kine.answer(request, right);
      if (!(request instanceof RangeRequest range) || range.getRangeEnd().isEmpty()) {
        return response;
      }
      RangeResponse.Builder list = ((RangeResponse) response).toBuilder();
      change.accept(list);
      return list.build();
    });
  }

  private KineImitation kine(Version version) {
    return new KineImitation(test.keep(new GrpcClient("127.0.0.1", store.port())), version);
  }

  private Tool copy(Fault kine) throws IOException {
    return test.run(
        "snapshot", "from-kine", backups + "/kine.db", "--from", test.behind(store, kine).url());
  }
}
