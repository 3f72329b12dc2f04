// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.kernel.command.FeatureLevel;
import io.cairn.kernel.options.KernelOptions;
import io.cairn.kernel.virtual.KernelWorld;
import io.cairn.kernel.virtual.NamedCallers;
import io.cairn.spi.store.AuthRequest;
import io.cairn.spi.store.AuthRequest.Permission;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.CompactRequest;
import io.cairn.spi.store.DeleteRequest;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.store.TxnRequest;
import io.cairn.spi.store.WatchMessage;
import io.cairn.spi.store.WatchRequest;
import io.cairn.spi.store.WatchStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Two stores differ only in values that a user may not read. That user must get identical responses
 * from both.
 */
final class TwinStoresTest {
  private static final int STEPS = Integer.getInteger("cairn.cases", 3_000);
  private static final Caller ANN = NamedCallers.caller("ann");

  /** A store and the user's watch stream on it. */
  private record Twin(KernelWorld world, WatchStream watched, String secret) {
    static Twin of(String secret) {
      KernelOptions options =
          KernelWorld.options(new KernelOptions.Flush(50, 3_000, 100, 9_000, 9_000));
      KernelWorld world = new KernelWorld(options, NamedCallers::guard);
      world.raiseLevel(FeatureLevel.ACCESS_CONTROL);
      for (AuthRequest request : users()) {
        var _ = world.done(world.kernel().auth().execute(Caller.LOCAL, request));
      }
      return new Twin(world, world.kernel().watch().open(ANN, () -> {}), secret);
    }

    /**
     * The user may write keys that begin with a, may read keys that begin with b, and has no other
     * permissions.
     */
    private static List<AuthRequest> users() {
      KeyRange own = KeyRange.prefix(Bytes.utf8("a"));
      KeyRange open = KeyRange.prefix(Bytes.utf8("b"));
      return List.of(
          new AuthRequest.UserAdd("root", "pw", false),
          new AuthRequest.UserGrantRole("root", "root"),
          new AuthRequest.UserAdd("ann", "pw", false),
          new AuthRequest.RoleAdd("r"),
          new AuthRequest.RoleGrantPermission("r", new Permission(Permission.Kind.READWRITE, own)),
          new AuthRequest.RoleGrantPermission("r", new Permission(Permission.Kind.READ, open)),
          new AuthRequest.UserGrantRole("ann", "r"),
          new AuthRequest.Enable());
    }

    Object answer(Function<Twin, CompletionStage<?>> request) {
      try {
        return world.done(request.apply(this));
      } catch (StoreException refusal) {
        return refusal.reason();
      }
    }

    List<WatchMessage> events() {
      world.time.run();
      List<WatchMessage> events = new ArrayList<>();
      for (WatchMessage next = watched.next(); next != null; next = watched.next()) {
        events.add(next);
      }
      return events;
    }
  }

  @ParameterizedTest(name = "-Dcairn.seed={0}")
  @MethodSource("io.cairn.conformancetests.Seeds#ofThisRun")
  void responsesDependOnlyOnPermittedKeys(long seed) {
    RandomRequests random = new RandomRequests(seed);
    Twin one = Twin.of("1");
    Twin other = Twin.of("2");
    try (KernelWorld _ = one.world;
        KernelWorld _ = other.world) {
      long revision = 1;
      int allowed = 0;
      for (int i = 0; i < STEPS; i++) {
        Function<Twin, CompletionStage<?>> request =
            random.oneIn(3) ? hers(random, revision) : others(random);
        Object answer = one.answer(request);

        assertThat(other.answer(request)).isEqualTo(answer);
        assertThat(other.events()).isEqualTo(one.events());
        revision = one.world.kernel().published().state().revision();
        allowed += answer instanceof Record && !answer.toString().contains("Denied") ? 1 : 0;
      }
      assertThat(allowed).isGreaterThan(STEPS / 10);
    }
  }

  /** Returns a request from the restricted user. */
  private static Function<Twin, CompletionStage<?>> hers(RandomRequests random, long revision) {
    return switch (random.below(14)) {
      case 0, 1, 2 -> {
        RangeRequest range = random.range(revision);
        yield twin -> twin.world.kernel().kv().range(ANN, range);
      }
      case 3, 4 -> {
        PutRequest put = random.put();
        yield twin -> twin.world.kernel().kv().put(ANN, put);
      }
      case 5 -> {
        DeleteRequest delete = random.delete();
        yield twin -> twin.world.kernel().kv().delete(ANN, delete);
      }
      case 6, 7, 8 -> {
        TxnRequest txn = random.txn(revision, 0);
        yield twin -> twin.world.kernel().kv().txn(ANN, txn);
      }
      case 9 -> {
        long lease = 1L + random.below(4);
        yield twin -> twin.world.kernel().lease().timeToLive(ANN, lease, true);
      }
      case 10 -> twin -> twin.world.kernel().lease().list(ANN);
      case 11 -> twin -> twin.world.kernel().maintenance().hashKv(ANN, 0);
      case 12 -> twin -> twin.world.kernel().maintenance().status(ANN);
      default -> {
        KeyRange range = random.range();
        WatchRequest watch =
            WatchRequest.of(range, random.below((int) revision + 1)).withPrevKv(true);
        yield twin -> {
          twin.watched.create(watch);
          return twin.world.kernel().cluster().list(ANN, false);
        };
      }
    };
  }

  /**
   * Returns a request from another user. Values that the restricted user may not read differ
   * between the stores.
   */
  private static Function<Twin, CompletionStage<?>> others(RandomRequests random) {
    if (random.oneIn(4)) {
      long lease = 1L + random.below(4);
      return random.oneIn(3)
          ? twin -> twin.world.kernel().lease().revoke(Caller.LOCAL, lease)
          : twin -> twin.world.kernel().lease().grant(Caller.LOCAL, lease, 1_000_000);
    }
    if (random.oneIn(60)) {
      return twin ->
          twin.world
              .kernel()
              .kv()
              .compact(
                  Caller.LOCAL,
                  new CompactRequest(twin.world.kernel().published().state().revision(), false));
    }
    Bytes key = random.key();
    long lease = random.lease();
    boolean isSecret = key.byteAt(0) > 'b';
    return twin ->
        twin.world
            .kernel()
            .kv()
            .put(
                Caller.LOCAL,
                new PutRequest(
                    key,
                    Bytes.utf8(isSecret ? "v" + twin.secret : "v0"),
                    lease,
                    false,
                    false,
                    false));
  }
}
