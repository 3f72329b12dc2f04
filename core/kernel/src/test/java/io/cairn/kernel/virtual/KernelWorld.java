// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.virtual;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.environment.SplitMixRng;
import io.cairn.internal.Probe;
import io.cairn.kernel.Kernel;
import io.cairn.kernel.cluster.JoinMode;
import io.cairn.kernel.command.Command;
import io.cairn.kernel.command.CommandCodec;
import io.cairn.kernel.options.KernelOptions;
import io.cairn.kernel.options.SpareMemory;
import io.cairn.spi.auth.AccessControl;
import io.cairn.spi.auth.Authenticator;
import io.cairn.spi.auth.Identity;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.store.Alarm;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.tracing.RequestTracer;
import io.cairn.virtualtime.VirtualLog;
import io.cairn.virtualtime.VirtualTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** A single member in virtual time that can crash and start again. */
public final class KernelWorld implements AutoCloseable {
  /** The cluster's id. */
  public static final long CLUSTER = 77;

  /** The member's id. */
  public static final long INCARNATION = 33;

  public static final long MEMBER = 5;

  /** All logged messages. */
  public final List<String> logged = new ArrayList<>();

  /** The clock of the member. */
  public final VirtualTime time = new VirtualTime();

  /** Stalls lanes of the kernel. */
  public final LaneStalls stalls = new LaneStalls();

  /** The network of peers that the member can reach. */
  public final LocalNetwork peers = new LocalNetwork();

  /** The member's own network endpoint. */
  public final LocalNetwork.Endpoint network = peers.join(MEMBER, "http://127.0.0.1:2380");

  /** Access control and authentication; created for each run. */
  public record Guard(AccessControl access, Authenticator authenticator) {
    /** Without access control. */
    public static final Supplier<Guard> OPEN =
        () ->
            new Guard(
                AccessControl.open(),
                (caller, view) -> CompletableFuture.completedFuture(Identity.ANONYMOUS));
  }

  private final KernelOptions options;
  private final Supplier<Guard> guards;
  private Probe probe = Probe.NONE;
  private Kernel.Policy policy = Kernel.Policy.NONE;
  private List<String> registeredUrls = List.of();
  private SpareMemory spareMemory = SpareMemory.NONE;
  private CrashingEngine engine = new CrashingEngine();
  private InlineConsensus consensus = new InlineConsensus(MEMBER, List.of());
  private VirtualTime.Life life = time.newLife();
  private Kernel kernel;

  /** Creates a member with default options. */
  public KernelWorld() {
    this(Guard.OPEN);
  }

  /** Creates a member with default options and the given access control. */
  public KernelWorld(Supplier<Guard> guards) {
    this(new TestOptions().build(), guards);
  }

  /** Creates a member with the given options. */
  public KernelWorld(KernelOptions options) {
    this(options, Guard.OPEN);
  }

  /** Creates a member with the given options and access control. */
  public KernelWorld(KernelOptions options, Supplier<Guard> guards) {
    this.options = options;
    this.guards = guards;
    this.kernel = open();
  }

  /** Returns the default options with other limits for flushing. */
  public static KernelOptions options(KernelOptions.Flush flush) {
    TestOptions options = new TestOptions();
    options.flush = flush;
    return options.build();
  }

  /** The current run of the member. */
  public Kernel kernel() {
    return kernel;
  }

  /** The consensus of the current run. */
  public InlineConsensus consensus() {
    return consensus;
  }

  /** The engine of the current run. */
  public CrashingEngine engine() {
    return engine;
  }

  /** Changes the fail points from the next run on. */
  public void probe(Probe next) {
    probe = next;
  }

  /** Makes the member register itself with these peer URLs from the next run on. */
  public void registerWith(List<String> peerUrls) {
    registeredUrls = peerUrls;
  }

  /** Sets the member's join mode from its next start on. */
  public void joinMode(JoinMode next) {
    policy =
        new Kernel.Policy(
            INCARNATION, next, false, 0, Optional.empty(), Optional.empty(), List.of());
  }

  /** Starts the member again with another policy. */
  public void restartWith(boolean learnerServesReads, long scrubNanos) {
    policy =
        new Kernel.Policy(
            INCARNATION,
            policy.joinMode(),
            learnerServesReads,
            scrubNanos,
            Optional.empty(),
            Optional.empty(),
            List.of());
    crash(engine.commits());
  }

  /** Changes the spare memory from the next run on. */
  public void spareMemory(SpareMemory next) {
    spareMemory = next;
  }

  /** Loses all but the first {@code kept} commits of the engine and starts again from the log. */
  public void crash(int kept) {
    CrashingEngine left = engine.crash(kept);
    // The former run is only closed; its engine is not flushed.
    consensus.stop();
    life.end();
    kernel.close();
    life = time.newLife();
    engine = left;
    consensus = new InlineConsensus(MEMBER, consensus.log());
    kernel = open();
  }

  private Kernel open() {
    if (!registeredUrls.isEmpty()) {
      consensus = new InlineConsensus.OnSharedLog(MEMBER, consensus.log());
    }
    Guard guard = guards.get();
    Kernel opened =
        Kernel.open(
            options,
            policy,
            new Kernel.Parts(
                engine,
                new MemoryEngines(),
                consensus,
                network,
                guard.access(),
                guard.authenticator()),
            new Kernel.Environment(
                stalls.of(life),
                time,
                new SplitMixRng(7),
                log(),
                probe,
                RequestTracer.OFF,
                KernelOptions.Warnings.NONE,
                time,
                spareMemory));
    var _ = registeredUrls.isEmpty() ? opened.start() : opened.startAndRegister(registeredUrls);
    return opened;
  }

  private EventLog log() {
    return new VirtualLog(event -> logged.add(event.text()));
  }

  /** Raises an alarm through the log. */
  public void raise(Alarm alarm) {
    consensus.commit(
        CommandCodec.encode(
            1, Identity.ANONYMOUS, new Command.AlarmCommand(Alarm.Action.ACTIVATE, alarm)));
  }

  /** Raises the feature level, as a cluster does after all members have published theirs. */
  public void raiseLevel(int level) {
    consensus.commit(CommandCodec.encode(1, Identity.ANONYMOUS, new Command.RaiseLevel(level)));
  }

  /** Runs the lanes and returns the result of a request. */
  public <R> R done(CompletionStage<R> stage) {
    return done(time, stage);
  }

  /** Runs the lanes of {@code time} and returns the result of a request, or throws its refusal. */
  public static <R> R done(VirtualTime time, CompletionStage<R> stage) {
    time.run();
    CompletableFuture<R> answer = stage.toCompletableFuture();
    assertThat(answer).as("the request is answered").isDone();
    try {
      return answer.join();
    } catch (CompletionException failure) {
      if (failure.getCause() instanceof StoreException refusal) {
        throw refusal;
      }
      throw failure;
    }
  }

  /** Runs the lanes and returns the reason for which a request was refused. */
  public Reason refused(CompletionStage<?> stage) {
    try {
      Object result = done(stage);
      throw new AssertionError("not refused: " + result);
    } catch (StoreException refusal) {
      return refusal.reason();
    }
  }

  @Override
  public void close() {
    kernel.stop();
    time.run();
    kernel.close();
  }
}
