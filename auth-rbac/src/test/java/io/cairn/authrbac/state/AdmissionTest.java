// SPDX-License-Identifier: Apache-2.0
package io.cairn.authrbac.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.authrbac.login.LoginOptions;
import io.cairn.authrbac.login.SimpleTokens;
import io.cairn.authrbac.login.Surroundings;
import io.cairn.conformancetests.auth.StoredRows;
import io.cairn.spi.auth.RoleRecord;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.store.AuthRequest;
import io.cairn.spi.store.AuthRequest.Permission;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyRange;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

final class AdmissionTest {
  private static final long DEFAULT_BYTES = LoginOptions.DEFAULT.heapBytes() / 6;

  static final List<IntFunction<AuthRequest>> GROWTHS =
      List.of(
          i -> new AuthRequest.UserAdd("user " + i, "", true),
          i -> new AuthRequest.UserAdd("u".repeat(1000) + i, "", true),
          i -> new AuthRequest.RoleAdd("role " + i),
          i -> grant("key " + i, Permission.Kind.READ));

  private final List<Mutation> rows = new ArrayList<>();

  private static RbacAccess open(long bytesMax) {
    return new RbacAccess(
        new SimpleTokens(LoginOptions.DEFAULT, new Surroundings(), new SecureRandom()), bytesMax);
  }

  private static AuthRequest grant(String key, Permission.Kind kind) {
    return new AuthRequest.RoleGrantPermission(
        "shop", new Permission(kind, KeyRange.single(Bytes.utf8(key))));
  }

  private void run(RbacAccess access, AuthRequest request) {
    Runnable release = access.admit(request);
    var _ = access.apply(1, request, rows);
    release.run();
  }

  @ParameterizedTest
  @FieldSource("GROWTHS")
  void growthIsRefusedAtTheLimitAndEverythingElseWorks(IntFunction<AuthRequest> growth) {
    RbacAccess access = open(10_000);
    run(access, new AuthRequest.RoleAdd("shop"));
    run(access, grant("key", Permission.Kind.READWRITE));
    run(access, new AuthRequest.UserAdd("a".repeat(1500), "hash", false));

    assertThatThrownBy(() -> IntStream.range(0, 100).forEach(i -> run(access, growth.apply(i))))
        .hasMessageContaining("AuthStoreFull");

    run(access, grant("key", Permission.Kind.READ));
    run(access, new AuthRequest.UserChangePassword("a".repeat(1500), "another hash"));
    run(access, new AuthRequest.UserDelete("a".repeat(1500)));
    run(access, growth.apply(100));
  }

  @Test
  void commandsInFlightCount() {
    RbacAccess access = open(1000);
    Runnable release = access.admit(new AuthRequest.UserAdd("a".repeat(300), "", true));
    AuthRequest second = new AuthRequest.UserAdd("b".repeat(300), "", true);

    assertThatThrownBy(() -> access.admit(second)).hasMessageContaining("AuthStoreFull");
    release.run();
    run(access, second);
  }

  @Test
  void memberBeyondItsLimitLoadsAppliesAndTurnsAccessControlOn() {
    RbacAccess large = open(DEFAULT_BYTES);
    IntStream.range(0, 100).forEach(i -> run(large, new AuthRequest.RoleAdd("role " + i)));
    RbacAccess small = open(1000);

    StoredRows stored = new StoredRows();
    stored.commit(rows);
    small.load(stored);
    var _ = small.apply(2, new AuthRequest.RoleAdd("from another member"), rows);
    run(small, new AuthRequest.UserAdd("root", "hash", false));
    run(small, new AuthRequest.UserGrantRole("root", "root"));
    run(small, new AuthRequest.Enable());

    assertThat(small.view().listRoles()).hasSize(101);
    assertThatThrownBy(() -> small.admit(new AuthRequest.UserGrantRole("root", "role 1")))
        .hasMessageContaining("AuthStoreFull");
  }

  @Test
  void deletingEverythingReleasesEverything() {
    RbacAccess access = open(DEFAULT_BYTES);
    List.of(
            new AuthRequest.RoleAdd("shop"),
            grant("key", Permission.Kind.READ),
            new AuthRequest.UserAdd("ann", "hash", false),
            new AuthRequest.UserGrantRole("ann", "shop"),
            new AuthRequest.RoleDelete("shop"),
            new AuthRequest.UserDelete("ann"))
        .forEach(request -> run(access, request));

    assertThat(((RbacState) access.view()).bytes()).isZero();
  }

  @Test
  void oneRoleIsLimitedInSize() {
    RbacAccess access = open(Long.MAX_VALUE);
    run(access, new AuthRequest.RoleAdd("shop"));
    String key = "k".repeat(3 << 20);
    run(access, grant(key + 1, Permission.Kind.READ));
    run(access, grant(key + 2, Permission.Kind.READ));

    assertThatThrownBy(() -> access.admit(grant(key + 3, Permission.Kind.READ)))
        .hasMessageContaining("AuthRecordTooLarge");
  }

  @Test
  void defaultBudgetHolds100000UsersOrPermissions() {
    Permission permission =
        new Permission(
            Permission.Kind.READWRITE,
            KeyRange.prefix(Bytes.utf8("/registry/tenants/tenant-012345/")));

    assertThat(
            100_000
                * (User.bytesOfUser("ann.smith@example.com") + User.bytesOfGrant("tenant-012345")))
        .isLessThan(DEFAULT_BYTES);
    assertThat(100_000 * Role.bytesOfPermission(permission)).isLessThan(DEFAULT_BYTES);
    assertThat(100_000 * RoleRecord.encodePermission(permission).length())
        .isLessThan(Admission.ROW_BYTES_MAX);
  }
}
