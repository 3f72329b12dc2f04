// SPDX-License-Identifier: Apache-2.0
package io.cairn.authrbac.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.spi.auth.RoleRecord;
import io.cairn.spi.store.AuthRequest.Permission;
import io.cairn.spi.store.AuthRequest.Permission.Kind;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

final class RoleTest {
  /** Members compare hashes of their rows, so splicing must give the bytes that encoding gives. */
  @ParameterizedTest(name = "-Dcairn.seed={0}")
  @MethodSource("io.cairn.conformancetests.Seeds#ofThisRun")
  void splicedRowEqualsTheEncodedList(long seed) {
    Random random = new Random(seed);
    // A role from etcd may hold a range twice.
    KeyRange twice = KeyRange.single(Bytes.utf8("ccc"));
    List<Permission> expected =
        new ArrayList<>(
            List.of(new Permission(Kind.READ, twice), new Permission(Kind.WRITE, twice)));
    Role role = Role.of(new RoleRecord("shop", expected));

    for (int i = 0; i < 1000; i++) {
      KeyRange range =
          new KeyRange(
              Bytes.utf8(Character.toString('a' + random.nextInt(5)).repeat(1 + random.nextInt(3))),
              Bytes.utf8("z".repeat(70 * random.nextInt(3))));
      if (random.nextInt(3) == 0) {
        assertThat(role.has(range))
            .isEqualTo(expected.removeIf(held -> held.range().equals(range)));
        role = role.without(range);
      } else {
        Permission granted =
            new Permission(
                List.of(Kind.READ, Kind.WRITE, Kind.READWRITE).get(random.nextInt(3)), range);
        grant(granted, expected);
        role = role.with(granted);
      }

      assertThat(role.row()).isEqualTo(new RoleRecord("shop", expected).encode());
    }
  }

  private static void grant(Permission granted, List<Permission> held) {
    KeyRange range = granted.range();
    int at = 0;
    while (at < held.size()
        && !held.get(at).range().equals(range)
        && held.get(at).range().key().compareTo(range.key()) <= 0) {
      at++;
    }
    if (at < held.size() && held.get(at).range().equals(range)) {
      held.remove(at);
    }
    held.add(at, granted);
  }

  @Test
  void namesAreListedInTheOrderOfTheirUtf8() {
    List<String> ordered = List.of("a", "ab", "\uffff", "\ud83d\ude00", "\ud83d\ude01");

    assertThat(RbacState.inByteOrder(ordered.reversed())).isEqualTo(ordered);
  }
}
