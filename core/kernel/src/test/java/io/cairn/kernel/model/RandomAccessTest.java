// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.kernel.command.FeatureLevel;
import io.cairn.kernel.options.KernelOptions;
import io.cairn.kernel.virtual.KernelWorld;
import io.cairn.kernel.virtual.NamedCallers;
import io.cairn.spi.store.AuthRequest;
import io.cairn.spi.store.AuthRequest.Permission;
import io.cairn.spi.store.AuthRequest.Permission.Kind;
import io.cairn.spi.store.AuthResult;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.CompactRequest;
import io.cairn.spi.store.DeleteRequest;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.Operation;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.ResponseHeader;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.store.TxnRequest;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Compares the kernel with naive models of access control and the store. Random users send random
 * requests while roles and permissions change and the member crashes. {@code -Dcairn.cases}
 * lengthens the test.
 */
final class RandomAccessTest {
  private static final int CASES = Integer.getInteger("cairn.cases", 4_000);
  private static final List<String> USERS = List.of("ann", "bob", "cy", "root", "nobody", "");
  private static final List<String> ROLES = List.of("r1", "r2", "r3");
  private static final List<Kind> KINDS = List.of(Kind.READ, Kind.WRITE, Kind.READWRITE);
  private static final Caller ROOT = NamedCallers.caller("root");

  /** Each member keeps its whole log in this test, so a long run uses several members. */
  private static final int CASES_PER_MEMBER = 20_000;

  private AccessModel access = new AccessModel();
  private final TreeMap<String, Integer> outcomes = new TreeMap<>();

  @ParameterizedTest(name = "-Dcairn.seed={0}")
  @MethodSource("io.cairn.conformancetests.Seeds#ofThisRun")
  void everyResponseMatchesBothModels(long seed) {
    RandomRequests random = new RandomRequests(seed);
    for (int left = CASES; left > 0; left -= CASES_PER_MEMBER) {
      access = new AccessModel();
      play(random, Math.min(left, CASES_PER_MEMBER));
    }
    assertThat(outcomes)
        .containsKeys("allowed", "AuthRevisionOld", "PermissionDenied", "UserEmpty");
  }

  private void play(RandomRequests random, int cases) {
    KernelOptions options =
        KernelWorld.options(new KernelOptions.Flush(50, 3_000, 100, 9_000, 9_000));
    try (KernelWorld world = new KernelWorld(options, NamedCallers::guard)) {
      long[] term = {1};
      KeySpaceModel store =
          new KeySpaceModel(revision ->
              new ResponseHeader(
                  KernelWorld.CLUSTER, KernelWorld.MEMBER, revision, term[0], KernelWorld.MEMBER));
      begin(world);
      for (int i = 0; i < cases; i++) {
        if (random.oneIn(12)) {
          manage(world, random);
        } else if (random.oneIn(2_000)) {
          int durable = world.engine().durableCommits();
          world.crash(durable + random.below(world.engine().commits() - durable + 1));
          term[0] = world.kernel().memberStatus().leadership().term();
        } else {
          use(world, store, random);
        }
        if (store.revision - Math.max(0, store.compactRevision) > 300) {
          compact(world, store);
        }
      }
    }
  }

  private void begin(KernelWorld world) {
    world.raiseLevel(FeatureLevel.ACCESS_CONTROL);
    for (String user : USERS.subList(0, 4)) {
      change(world, new AuthRequest.UserAdd(user, "pw", false));
      var _ = access.rolesOf(user);
    }
    for (String role : ROLES) {
      change(world, new AuthRequest.RoleAdd(role));
      var _ = access.permissionsOf(role);
    }
    change(world, new AuthRequest.UserGrantRole("root", "root"));
    access.rolesOf("root").add("root");
    world.done(world.kernel().auth().execute(Caller.LOCAL, new AuthRequest.Enable()));
  }

  /** Changes users or roles, as an administrator. */
  private void manage(KernelWorld world, RandomRequests random) {
    String user = USERS.get(random.below(3));
    String role = ROLES.get(random.below(3));
    KeyRange range = random.range();
    if (range.isVoid()) {
      return;
    }
    var granted = access.permissionsOf(role);
    var held = access.rolesOf(user);
    switch (random.below(6)) {
      case 0, 1 -> {
        Kind kind = KINDS.get(random.below(3));
        granted.put(range, kind);
        change(world, new AuthRequest.RoleGrantPermission(role, new Permission(kind, range)));
      }
      case 2, 3 -> {
        for (KeyRange old : List.copyOf(granted.keySet())) {
          if (random.oneIn(2)) {
            granted.remove(old);
            change(world, new AuthRequest.RoleRevokePermission(role, old));
          }
        }
      }
      case 4 -> {
        if (held.add(role)) {
          change(world, new AuthRequest.UserGrantRole(user, role));
        }
      }
      default -> {
        if (held.remove(role)) {
          change(world, new AuthRequest.UserRevokeRole(user, role));
        }
      }
    }
  }

  private void change(KernelWorld world, AuthRequest request) {
    var _ = world.done(world.kernel().auth().execute(ROOT, request));
    access.revision++;
    AuthResult status = world.done(world.kernel().auth().execute(ROOT, new AuthRequest.Status()));
    assertThat(((AuthResult.Status) status).authRevision()).isEqualTo(access.revision);
  }

  private void use(KernelWorld world, KeySpaceModel store, RandomRequests random) {
    String user = USERS.get(random.below(random.oneIn(5) ? 6 : 3));
    boolean isOld = !user.isEmpty() && random.oneIn(30);
    long credential = isOld ? access.revision - 1 : access.revision;
    Caller caller = NamedCallers.caller(isOld ? user + "@" + credential : user);
    var kv = world.kernel().kv();
    switch (random.below(12)) {
      case 0, 1, 2 -> {
        PutRequest put = random.put();
        Reason refusal = rejection(user, credential, put, store);
        compare(world, kv.put(caller, put), refusal != null ? refusal : store.put(put));
      }
      case 3 -> {
        DeleteRequest delete = random.delete();
        Reason refusal = rejection(user, credential, delete, store);
        compare(world, kv.delete(caller, delete), refusal != null ? refusal : store.delete(delete));
      }
      case 4, 5, 6, 7 -> {
        TxnRequest txn = random.txn(store.revision, 0);
        if (!KeySpaceModel.putsTwice(txn.success()) && !KeySpaceModel.putsTwice(txn.failure())) {
          Reason refusal = rejection(user, credential, txn, store);
          compare(world, kv.txn(caller, txn), refusal != null ? refusal : store.txn(txn));
        }
      }
      case 8 -> lease(world, store, random, caller, user, credential);
      default -> {
        RangeRequest range = random.range(store.revision);
        Reason refusal = rejection(user, credential, range, store);
        compare(world, kv.range(caller, range), refusal != null ? refusal : store.range(range));
      }
    }
  }

  private @Nullable Reason rejection(
      String user, long credential, Operation operation, KeySpaceModel store) {
    return access.rejectionFor(user, credential, operation, id -> keysOf(store, id));
  }

  private static List<Bytes> keysOf(KeySpaceModel store, long lease) {
    return store.leases.contains(lease) ? store.keysOf(lease) : List.of();
  }

  private void lease(
      KernelWorld world,
      KeySpaceModel store,
      RandomRequests random,
      Caller caller,
      String user,
      long credential) {
    long id = 1L + random.below(4);
    var leases = world.kernel().lease();
    List<Bytes> keys = keysOf(store, id);
    Reason unknown = user.isEmpty() ? new Reason.UserEmpty() : null;
    Reason write =
        unknown != null ? unknown : access.rejectionFor(user, credential, Kind.WRITE, keys);
    if (!store.leases.contains(id)) {
      expect(world, leases.grant(caller, id, 1_000_000), unknown);
      if (unknown == null) {
        store.leases.add(id);
      }
    } else if (random.oneIn(3)) {
      Reason read =
          unknown != null ? unknown : access.rejectionFor(user, credential, Kind.READ, keys);
      expect(world, leases.timeToLive(caller, id, true), read);
    } else if (random.oneIn(2)) {
      expect(world, leases.keepAlive(caller, id), write);
    } else {
      expect(world, leases.revoke(caller, id), write);
      if (write == null) {
        store.revoke(id);
      }
    }
  }

  private static void compact(KernelWorld world, KeySpaceModel store) {
    Object _ = store.compact(store.revision - 50);
    var _ =
        world.done(
            world.kernel().kv().compact(ROOT, new CompactRequest(store.revision - 50, false)));
  }

  private void expect(KernelWorld world, CompletionStage<?> stage, @Nullable Reason refusal) {
    if (refusal != null) {
      compare(world, stage, refusal);
    } else {
      var _ = world.done(stage);
    }
  }

  private void compare(KernelWorld world, CompletionStage<?> stage, Object expected) {
    Object actual;
    try {
      actual = world.done(stage);
    } catch (StoreException refusal) {
      actual = refusal.reason();
    }
    assertThat(actual).isEqualTo(expected);
    String outcome = expected instanceof Reason ? expected.getClass().getSimpleName() : "allowed";
    outcomes.merge(outcome, 1, Integer::sum);
  }
}
