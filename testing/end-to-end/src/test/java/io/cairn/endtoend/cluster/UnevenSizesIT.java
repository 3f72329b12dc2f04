// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import io.cairn.apiprotos.etcdserverpb.DeleteRangeRequest;
import io.cairn.apiprotos.etcdserverpb.PutRequest;
import io.cairn.apiprotos.etcdserverpb.RangeRequest;
import io.cairn.apiprotos.etcdserverpb.WatchCreateRequest;
import io.cairn.apiprotos.mvccpb.Event;
import io.cairn.apiprotos.mvccpb.KeyValue;
import io.cairn.client.CairnClient;
import io.cairn.client.Keys;
import io.cairn.conformancetests.Seeds;
import io.cairn.endtoend.Etcdctl;
import io.cairn.endtoend.Eventually;
import io.cairn.endtoend.Http;
import io.cairn.endtoend.ServerProcess;
import io.cairn.endtoend.WatchCall;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Whatever a member with the smallest budget has stored can be read in every way. */
@Tag("soak")
final class UnevenSizesIT {
  private static final ByteString FROM = ByteString.copyFromUtf8("sizes/");
  private static final ByteString TO = ByteString.copyFromUtf8("sizes0");
  private static final RangeRequest ALL =
      RangeRequest.newBuilder().setKey(FROM).setRangeEnd(TO).build();
  private static final long CALL_MILLIS_MAX = Cluster.PATIENCE.toMillis();

  /** Stands for a key and its value, which are too large for the message of a failure. */
  private record Digest(int bytes, int keyHash, int valueHash) {
    static Digest of(byte[] key, byte[] value) {
      return new Digest(key.length + value.length, Arrays.hashCode(key), Arrays.hashCode(value));
    }

    static Digest of(KeyValue kv) {
      return of(kv.getKey().toByteArray(), kv.getValue().toByteArray());
    }

    static Digest of(JsonElement kv, Function<String, byte[]> decoding) {
      return of(
          decoding.apply(kv.getAsJsonObject().get("key").getAsString()),
          decoding.apply(kv.getAsJsonObject().get("value").getAsString()));
    }
  }

  @TempDir Path folder;

  /** In the order of both keys and revisions. */
  private final List<Digest> stored = new ArrayList<>();

  static Stream<Long> seed() {
    return Seeds.ofThisRun().limit(1);
  }

  @ParameterizedTest(name = "-Dcairn.seed={0}")
  @MethodSource("seed")
  void everyWayOfReadingReturnsAllKeysAndValues(long seed) throws Exception {
    assumeThat(Cluster.kind()).isEqualTo(ServerProcess.Kind.CAIRN);
    String archive = "--archive-url=" + Files.createDirectory(folder.resolve("archive"));
    String backup = folder.resolve("backup.db").toString();
    try (Cluster cluster = Cluster.start("uneven", 1, folder, "--memory-budget=256M", archive)) {
      ClusterMember member = cluster.members().getFirst();
      fill(member, new SplittableRandom(seed));
      long revision = member.status().getHeader().getRevision();

      assertThat(range(member)).as("range").isEqualTo(stored);
      assertThat(stream(member)).as("stream").isEqualTo(stored);
      assertThat(watch(member, 1, Event::getKv)).as("watch").isEqualTo(stored);
      assertThat(gateway(member)).as("JSON gateway").isEqualTo(stored);
      assertThat(pages(member)).as("pages of /kv").isEqualTo(stored);
      assertThat(listing(member)).as("Java client").isEqualTo(stored);

      var _ = new Etcdctl(member.endpoint()).ok("snapshot", "save", backup);
      Eventually.holds(
          "the archive is complete", Cluster.PATIENCE, () -> archived(member) >= revision);
      ClusterMember joined = cluster.add(true);
      joined.start();
      cluster.promote(joined);
      assertThat(stream(joined)).as("joined member").isEqualTo(stored);
      cluster.members().forEach(ClusterMember::kill);

      restore(member, "archive", "restore", archive);
      assertThat(stream(member)).as("archive").isEqualTo(stored);
      member.kill();
      restore(member, "snapshot", "restore", backup);
      assertThat(stream(member)).as("backup").isEqualTo(stored);

      var deletion = DeleteRangeRequest.newBuilder().setKey(FROM).setRangeEnd(TO).build();
      long deleted = member.client().kv().deleteRange(deletion).getHeader().getRevision();
      assertThat(watch(member, deleted, Event::getPrevKv)).as("previous values").isEqualTo(stored);
    }
  }

  /** Small values mislead a reader that predicts sizes, and the large ones exceed every buffer. */
  private void fill(ClusterMember member, SplittableRandom random) {
    put(member, random, random.nextInt(320, 500), () -> random.nextInt(1, 300));
    put(member, random, random.nextInt(45, 55), () -> random.nextInt(300_000, 1_500_000));
    put(member, random, 100, () -> 1 + random.nextInt(1 << random.nextInt(21)));
  }

  private void put(
      ClusterMember member, SplittableRandom random, int keys, IntSupplier valueBytes) {
    for (int i = 0; i < keys; i++) {
      int padding = random.nextInt(1 << random.nextInt(random.nextInt(8) == 0 ? 16 : 6));
      ByteString key =
          FROM.concat(ByteString.copyFromUtf8("%04d".formatted(stored.size())))
              .concat(text(random, padding));
      ByteString value = text(random, valueBytes.getAsInt());
      var _ =
          member
              .client()
              .kv(CALL_MILLIS_MAX)
              .put(PutRequest.newBuilder().setKey(key).setValue(value).build());
      stored.add(Digest.of(key.toByteArray(), value.toByteArray()));
    }
  }

  private static ByteString text(SplittableRandom random, int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return ByteString.copyFrom(Base64.getUrlEncoder().encode(bytes), 0, length);
  }

  private static List<Digest> range(ClusterMember member) {
    return member.client().kv(CALL_MILLIS_MAX).range(ALL).getKvsList().stream()
        .map(Digest::of)
        .toList();
  }

  private static List<Digest> stream(ClusterMember member) {
    List<Digest> found = new ArrayList<>();
    var parts = member.client().kv(CALL_MILLIS_MAX).rangeStream(ALL);
    while (parts.hasNext()) {
      parts.next().getRangeResponse().getKvsList().forEach(kv -> found.add(Digest.of(kv)));
    }
    return found;
  }

  private List<Digest> watch(ClusterMember member, long from, Function<Event, KeyValue> part)
      throws Exception {
    List<Digest> found = new ArrayList<>();
    var request = WatchCreateRequest.newBuilder().setKey(FROM).setRangeEnd(TO).setPrevKv(true);
    try (WatchCall call = new WatchCall(member.client(), request.setStartRevision(from).build())) {
      while (found.size() < stored.size()) {
        for (Event event : call.next(Cluster.PATIENCE).orElseThrow().getEventsList()) {
          found.add(Digest.of(part.apply(event)));
        }
      }
    }
    return found;
  }

  private static List<Digest> gateway(ClusterMember member) throws Exception {
    JsonObject range = new JsonObject();
    range.addProperty("key", Base64.getEncoder().encodeToString(FROM.toByteArray()));
    range.addProperty("range_end", Base64.getEncoder().encodeToString(TO.toByteArray()));
    String response = Http.ok(Http.post(member.endpoint() + "/v3/kv/range", range.toString()));
    return JsonParser.parseString(response)
        .getAsJsonObject()
        .getAsJsonArray("kvs")
        .asList()
        .stream()
        .map(kv -> Digest.of(kv, Base64.getDecoder()::decode))
        .toList();
  }

  private static List<Digest> pages(ClusterMember member) throws Exception {
    List<Digest> found = new ArrayList<>();
    String path = "/kv?limit=1000&prefix=" + FROM.toStringUtf8();
    while (!path.isEmpty()) {
      JsonObject page =
          JsonParser.parseString(Http.ok(Http.get(member.endpoint() + path))).getAsJsonObject();
      for (JsonElement kv : page.getAsJsonArray("keys")) {
        found.add(Digest.of(kv, text -> text.getBytes(UTF_8)));
      }
      path = page.has("next") ? page.get("next").getAsString() : "";
    }
    return found;
  }

  private static List<Digest> listing(ClusterMember member) {
    try (CairnClient client =
        CairnClient.builder().endpoints(member.endpoint()).timeout(Cluster.PATIENCE).connect()) {
      return client.list(Keys.prefix(FROM.toStringUtf8())).stream()
          .map(entry -> Digest.of(entry.keyBytes(), entry.valueBytes()))
          .toList();
    }
  }

  private static double archived(ClusterMember member) throws Exception {
    String name = "cairn_archive_revision ";
    return Http.ok(Http.get(member.endpoint() + "/metrics"))
        .lines()
        .filter(line -> line.startsWith(name))
        .mapToDouble(line -> Double.parseDouble(line.substring(name.length())))
        .sum();
  }

  private static void restore(ClusterMember member, String... source) throws Exception {
    member.wipe();
    member.restore(List.of(member), List.of(source));
    member.start();
  }
}
