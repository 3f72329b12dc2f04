// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.snapshot;

import io.cairn.kernel.directory.EngineHome;
import io.cairn.kernel.index.IndexReader;
import io.cairn.kernel.index.KeyRecord;
import io.cairn.kernel.records.RecordFormat;
import io.cairn.kernel.records.RevisionKey;
import io.cairn.kernel.state.StateView;
import io.cairn.kernel.state.Tables;
import io.cairn.kernel.virtual.FollowingConsensus;
import io.cairn.kernel.virtual.InlineConsensus;
import io.cairn.kernel.virtual.LocalNetwork;
import io.cairn.kernel.virtual.MemoryEngines;
import io.cairn.kernel.virtual.TestOptions;
import io.cairn.spi.consensus.Consensus;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.store.Alarm;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.virtualtime.VirtualTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * A leader and its followers in virtual time. They call each other, and raise alarms if data
 * differs.
 */
public final class KernelCluster implements AutoCloseable {
  public final VirtualTime time = new VirtualTime();
  public final TestMember leader;

  private final LocalNetwork network = new LocalNetwork();
  private final Map<Long, String> urls = new TreeMap<>();
  private final Map<Long, TestMember> followers = new TreeMap<>();

  /** Starts the leader, whose engine has applied no more than {@code log}. */
  public KernelCluster(StorageEngine engine, List<InlineConsensus.Entry> log) {
    urls.put(TestMember.LEADER, TestMember.URL);
    leader =
        open(
            TestMember.LEADER,
            new InlineConsensus(TestMember.LEADER, log),
            engine,
            new MemoryEngines());
  }

  /** Adds a voter that is not running yet, and returns its id. */
  public long add() {
    List<String> url = List.of("http://127.0.0." + (urls.size() + 1) + ":2380");
    long id =
        leader.done(leader.kernel.cluster().add(Caller.LOCAL, url, false)).members().stream()
            .filter(member -> member.peerUrls().equals(url))
            .findFirst()
            .orElseThrow()
            .id();
    urls.put(id, url.getFirst());
    return id;
  }

  public TestMember start(long id, StorageEngine engine, EngineHome home) {
    TestMember follower = open(id, new FollowingConsensus(TestMember.LEADER), engine, home);
    followers.put(id, follower);
    return follower;
  }

  public void stop(long id) {
    network.leave(Objects.requireNonNull(urls.get(id)));
    TestMember follower = Objects.requireNonNull(followers.remove(id));
    follower.kernel.stop();
    time.run();
    follower.kill();
  }

  /** Lets the followers apply the log, and advances the time. */
  public void passMinutes(int minutes) {
    followers
        .values()
        .forEach(each -> each.following().follow(leader.leading().log(), Long.MAX_VALUE));
    time.passMillis(minutes * 60_000L);
  }

  /** The members that have the alarm {@code CORRUPT}. */
  public List<Long> corrupt() {
    Alarm any = new Alarm(0, Alarm.Kind.CORRUPT);
    return leader
        .done(leader.kernel.maintenance().alarm(Caller.LOCAL, Alarm.Action.GET, any))
        .alarms()
        .stream()
        .map(Alarm::memberId)
        .toList();
  }

  /** Changes the end of a key's stored record as a bug would, with a valid checksum. */
  public static void falsify(TestMember member, String key) {
    StorageEngine engine = member.kernel.published().state().store().engine();
    RecordFormat format = new RecordFormat(Tables.REVISIONS);
    List<Mutation> wrong = new ArrayList<>();
    member.settle();
    try (StateView state = StateView.pin(member.kernel.published());
        StorageView view = engine.view()) {
      KeyRecord record =
          Objects.requireNonNull(state.keys().get(Bytes.utf8(key), IndexReader.LATEST));
      Bytes place = RevisionKey.encode(record.modRevision(), record.sub(), false);
      view.get(
          Tables.REVISIONS,
          List.of(place),
          (_, stored) -> {
            byte[] content = format.open(place, stored).toByteArray();
            content[content.length - 1] ^= 1;
            wrong.add(
                new Mutation.Put(Tables.REVISIONS, place, format.seal(place, Bytes.of(content))));
          });
    }
    engine.commit(wrong);
  }

  @Override
  public void close() {
    List.copyOf(followers.keySet()).forEach(this::stop);
    leader.close();
  }

  private TestMember open(long id, Consensus consensus, StorageEngine engine, EngineHome home) {
    TestOptions options = new TestOptions();
    options.memberId = id;
    options.strictReconfigCheck = false;
    options.corruptionAlarms = true;
    return new TestMember(
        time,
        time,
        options.build(),
        network.join(id, Objects.requireNonNull(urls.get(id))),
        consensus,
        engine,
        home);
  }
}
