// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.consensus;

import io.cairn.spi.consensus.ConfigurationChange;
import io.cairn.spi.consensus.Consensus;
import io.cairn.spi.consensus.ConsensusOptions;
import io.cairn.spi.consensus.DropReason;
import io.cairn.virtualtime.VirtualDisk;
import io.cairn.virtualtime.VirtualLog;
import io.cairn.virtualtime.VirtualNetwork;
import io.cairn.virtualtime.VirtualTime;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A member of the cluster, across all its restarts. */
final class Member {
  private static final Duration BETWEEN_LOOKS = Duration.ofMillis(1);
  private static final int LOOKS_MAX = 20_000;

  /** The components that exist only while the member's process is running. */
  private record Running(
      VirtualTime.Life life,
      VirtualNetwork.Endpoint endpoint,
      Consensus consensus,
      RecordingMachine machine) {
    void end() {
      life.end();
      endpoint.close();
    }
  }

  private final Cluster cluster;
  private final long id;
  private final List<ConfigurationChange> founders;
  private VirtualDisk disk = new VirtualDisk();
  private RecordingMachine.Storage storage = new RecordingMachine.Storage();
  private long boot;
  private @Nullable Running running;
  private @Nullable String exitReason;

  Member(Cluster cluster, long id, List<ConfigurationChange> founders) {
    this.cluster = cluster;
    this.id = id;
    this.founders = founders;
  }

  long id() {
    return id;
  }

  VirtualDisk disk() {
    return disk;
  }

  boolean isRunning() {
    return running != null;
  }

  Consensus consensus() {
    return require().consensus;
  }

  RecordingMachine machine() {
    return require().machine;
  }

  private Running require() {
    Running present = running;
    if (present == null) {
      throw new AssertionError("member %d is not running: %s".formatted(id, exitReason));
    }
    return present;
  }

  /** The message with which the engine terminated the process, or null. */
  @Nullable String exitReason() {
    return exitReason;
  }

  void start() {
    create();
    Running process = require();
    process.consensus.start(process.machine);
    process.machine.started();
    cluster.network().connectAll();
  }

  /** Creates the consensus engine for a new simulated process, without starting the engine. */
  void create() {
    boot++;
    VirtualTime world = cluster.world();
    VirtualTime.Life life = world.newLife();
    VirtualNetwork.Endpoint endpoint = cluster.network().endpoint(id, 100 + id, boot);
    Consensus consensus =
        cluster
            .fixture()
            .member(
                options(),
                new Surroundings(
                    disk, life, world, world.newRng(), VirtualLog.SILENT, this::fail, endpoint));
    RecordingMachine machine = new RecordingMachine(id, storage, cluster.ledger(), world);
    if (cluster.sharesLog()) {
      machine.allowRestartedTransfers();
    }
    running = new Running(life, endpoint, consensus, machine);
  }

  private ConsensusOptions options() {
    return new ConsensusOptions(
        7,
        id,
        100 + id,
        boot,
        boot == 1 ? founders : List.of(),
        Cluster.HEARTBEAT_MILLIS,
        Cluster.ELECTION_MILLIS,
        true,
        Cluster.REQUEST_MILLIS,
        cluster.waitingBytesMax(),
        Cluster.WAITING_MAX,
        0,
        false,
        true);
  }

  private Error fail(String what, Throwable cause) {
    exitReason = what + ": " + cause;
    kill();
    throw new VirtualTime.MemberEnded();
  }

  Command propose() {
    return propose(cluster.newText());
  }

  /** Proposes a command of the given length. */
  Command propose(int characters) {
    String text = cluster.newText();
    return propose(text + "x".repeat(Math.max(0, characters - text.length())));
  }

  Command propose(String text) {
    Command command = cluster.ledger().propose(id, text);
    consensus().propose(command);
    return command;
  }

  Command change(ConfigurationChange.Kind kind, long member) {
    Command command = cluster.ledger().propose(id, cluster.newText());
    consensus().proposeChange(new ConfigurationChange(kind, member, command.payload()), command);
    return command;
  }

  /** Starts a read; the caller checks its result. */
  CompletableFuture<Long> read() {
    return consensus().readIndex().toCompletableFuture();
  }

  /** Kills the member's process. The simulated host keeps running, so unsynced data is not lost. */
  void kill() {
    Running last = running;
    if (last != null) {
      last.end();
      running = null;
      cluster.ledger().memberEnded(id);
    }
  }

  /** Cuts the power: unsynced data is lost. */
  void cutPower() {
    kill();
    disk = disk.afterPowerCut();
  }

  /** Restarts the member from the given disk image, with an empty state machine. */
  void startFrom(VirtualDisk image) {
    kill();
    disk = image;
    storage = new RecordingMachine.Storage();
    start();
  }

  /**
   * Stops the member gracefully. A separate thread stops the engine, because the calling thread
   * must keep running the lanes until the engine has stopped.
   */
  RecordingMachine stop() throws InterruptedException {
    Running last = require();
    Thread stopping = Thread.ofVirtual().start(last.consensus::stop);
    for (int looks = 0; !stopping.join(BETWEEN_LOOKS); looks++) {
      if (looks == LOOKS_MAX) {
        throw new AssertionError("stop does not return");
      }
      cluster.world().passMillis(1);
    }
    last.machine.stopped();
    return last.machine;
  }

  /** Cancels the lanes and timers of a process that has stopped. */
  void leave() {
    Running last = require();
    last.end();
    running = null;
  }

  /** Whether a command was dropped with the reason {@code STOPPED} or {@code TIMED_OUT}. */
  static boolean saysStopped(Command command) {
    return command.drops().equals(List.of(DropReason.STOPPED))
        || command.drops().equals(List.of(DropReason.TIMED_OUT));
  }
}
