// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class FirstUseTest {
  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "restored, , , false, 9, false",
    "seeded from a used store, , , true, 9, true",
    "another founder waits, , 3.7.1+awaits-users, false, 9, false",
    "a founder was replaced, , 3.7.1+awaits-users, true, 9, false",
    "another founder has served, 3.7.1+awaits-users, 3.7.1, false, 2, true",
    "another founder of an empty store has no password, , 3.7.1, false, 1, false",
    "this member has served an empty store, 3.7.1, , false, 1, false",
    "this member has served a key, 3.7.1, , false, 2, true"
  })
  void attributesRecordTheUse(
      String name,
      @Nullable String own,
      @Nullable String other,
      boolean hasRemoved,
      long revision,
      boolean hasServed) {
    Membership membership = hasRemoved ? Membership.EMPTY.withRemoved(3) : Membership.EMPTY;
    if (own != null) {
      membership = membership.with(new Membership.Release(1, own, 1));
    }
    if (other != null) {
      membership = membership.with(new Membership.Release(2, other, 1));
    }

    assertThat(FirstUse.hasServed(membership, revision)).as(name).isEqualTo(hasServed);
  }
}
