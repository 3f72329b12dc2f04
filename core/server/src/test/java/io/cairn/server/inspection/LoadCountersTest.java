// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.inspection;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.operations.inspection.Load;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyRange;
import io.cairn.virtualtime.VirtualTime;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LoadCountersTest {
  private final VirtualTime time = new VirtualTime();
  private final LoadCounters counters = new LoadCounters(time, time, time.lane("load"));

  @Test
  void heaviestByEachMeasureComeFirstAmongAMillionOthers() {
    for (int i = 0; i < 1_000_000; i++) {
      add("user" + i, i, "/p" + i + "/k", 100, 1000);
      if (i % 20 == 0) {
        add("frequent", i, "/hot/key", 10, 1000);
      }
      if (i % 10_000 == 5000) {
        add("large", i, "/large/" + i, 5 << 20, 1000);
        add("slow", i, "/slow/" + i, 10, 2_000_000_000);
        time.passMillis(500);
      }
    }

    time.run();
    Ranking all = counters.recent(60).ranking();

    assertThat(all.total().requests()).isEqualTo(1_050_200);
    assertThat(all.clients()).hasSizeLessThanOrEqualTo(3 * Load.ROWS_MAX);
    Ranking first = Ranking.merge(List.of(all), 1, Load.Order.values());
    assertThat(first.clients()).map(Load.Row::user).containsExactly("large", "frequent", "slow");
    assertThat(first.prefixes())
        .map(row -> row.key().toUtf8())
        .containsExactly("/large/", "/hot/", "/slow/");
    assertThat(first.keys().get(1).cost().requests()).isBetween(49_000L, 50_000L);
  }

  @Test
  void oldRequestsAreForgottenAndAnIdleMemberHasNoTimer() {
    add("early", 1, "k", 1, 1);
    time.passMillis(100_000);

    assertThat(counters.recent(60).ranking().clients()).isEmpty();
    assertThat(counters.recent(300).ranking().clients()).hasSize(1);
    assertThat(time.timers()).isZero();
  }

  @ParameterizedTest
  @CsvSource({
    "/registry/pods/shop/a, '', /registry/pods/",
    "/registry/pods/shop/a, /registry/pods0, /registry/pods/",
    "/app/x/y, /app0, /app/",
    "flat, '', flat",
    "job7, joc, job"
  })
  void pagesOfAListHaveOnePrefix(String key, String end, String prefix) {
    Summary request = new Summary(Kind.LIST, new KeyRange(Bytes.utf8(key), Bytes.utf8(end)), 1, 0);

    assertThat(key.substring(0, request.prefixLength())).isEqualTo(prefix);
  }

  private void add(String user, int port, String key, long bytes, long nanos) {
    counters.add(
        new Served(
            new Summary(Kind.GET, KeyRange.single(Bytes.utf8(key)), 1, 0),
            user,
            "10.0.0.1:" + port,
            new Load.Cost(1, 0, bytes, nanos)));
  }
}
