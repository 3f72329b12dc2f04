// SPDX-License-Identifier: Apache-2.0
package io.cairn.authrbac.login;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.authrbac.login.ExpiringCache.Entry;
import org.junit.jupiter.api.Test;

final class ExpiringCacheTest {
  private long nowMillis;
  private final ExpiringCache<String> cache = new ExpiringCache<>(() -> nowMillis, 10_000);

  @Test
  void leastRecentlyUsedEntriesMakeSpace() {
    cache.put("used", new Entry<>("", 1000, 5000));
    cache.put("idle", new Entry<>("", 1000, 5000));

    for (int i = 0; i < 100; i++) {
      cache.put("key" + i, new Entry<>("", 1000, 5000));
      assertThat(cache.find("used")).isNotNull();
    }
    cache.put("huge", new Entry<>("", 10_000, 5000));

    assertThat(cache.find("idle")).isNull();
    assertThat(cache.find("huge")).isNull();
    assertThat(cache.bytes()).isBetween(8000L, 10_000L);
  }

  @Test
  void expiredEntriesAreNotFoundAndReleaseTheirMemory() {
    cache.put("brief", new Entry<>("", 5000, 2000));

    nowMillis = 2000;

    assertThat(cache.find("brief")).isNull();
    cache.put("next", new Entry<>("", 0, 5000));
    assertThat(cache.bytes()).isLessThan(1000);
  }
}
