// SPDX-License-Identifier: Apache-2.0
package io.cairn.member;

import static io.cairn.member.StartAction.ASK_PEERS;
import static io.cairn.member.StartAction.FORGET;
import static io.cairn.member.StartAction.FOUND;
import static io.cairn.member.StartAction.Fact.FORCED;
import static io.cairn.member.StartAction.Fact.HAS_IDENTITY;
import static io.cairn.member.StartAction.Fact.HAS_LOG;
import static io.cairn.member.StartAction.Fact.HAS_MET_OTHERS;
import static io.cairn.member.StartAction.Fact.HAS_STARTED;
import static io.cairn.member.StartAction.Fact.JOINS;
import static io.cairn.member.StartAction.Fact.LOG_LOST;
import static io.cairn.member.StartAction.Fact.MAY_ASK_PEERS;
import static io.cairn.member.StartAction.Fact.OTHER_BACKEND;
import static io.cairn.member.StartAction.Fact.OTHER_CONSENSUS;
import static io.cairn.member.StartAction.Fact.REMOVED;
import static io.cairn.member.StartAction.Fact.SEEDABLE;
import static io.cairn.member.StartAction.Fact.SHARED_LOG;
import static io.cairn.member.StartAction.Fact.SOLE_FOUNDER;
import static io.cairn.member.StartAction.Fact.STORE_EXISTS;
import static io.cairn.member.StartAction.Fact.STORE_IS_OWN;
import static io.cairn.member.StartAction.Fact.VOLATILE_BACKEND;
import static io.cairn.member.StartAction.JOIN;
import static io.cairn.member.StartAction.JOIN_STORE;
import static io.cairn.member.StartAction.OPEN;
import static io.cairn.member.StartAction.OPEN_STORE;
import static io.cairn.member.StartAction.REFUSE_EMPTY_SURVIVOR;
import static io.cairn.member.StartAction.REFUSE_MISSING_LOG;
import static io.cairn.member.StartAction.REFUSE_MISSING_STORE;
import static io.cairn.member.StartAction.REFUSE_OTHER_BACKEND;
import static io.cairn.member.StartAction.REFUSE_OTHER_CONSENSUS;
import static io.cairn.member.StartAction.REFUSE_OVERWRITE;
import static io.cairn.member.StartAction.REJOIN;
import static io.cairn.member.StartAction.RENEW_ID;
import static io.cairn.member.StartAction.RETRY_FIRST_START;
import static io.cairn.member.StartAction.SEED;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.member.StartAction.Fact;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.FieldSource;

final class StartActionTest {
  private static final Set<Fact> EMPTY = Set.of();
  private static final Set<Fact> USED = Set.of(HAS_IDENTITY, HAS_STARTED);
  private static final Set<Fact> EMPTY_SHARED = Set.of(SHARED_LOG, SEEDABLE);
  private static final Set<Fact> USED_SHARED =
      Set.of(SHARED_LOG, SEEDABLE, HAS_IDENTITY, HAS_STARTED);

  record Row(StartAction action, Set<Fact> facts) {}

  static final List<Row> TABLE =
      List.of(
          row(FOUND, EMPTY),
          row(REFUSE_EMPTY_SURVIVOR, EMPTY, FORCED),
          row(JOIN, EMPTY, JOINS),
          row(ASK_PEERS, EMPTY, MAY_ASK_PEERS),
          row(ASK_PEERS, EMPTY, MAY_ASK_PEERS, JOINS),
          row(RETRY_FIRST_START, EMPTY, HAS_IDENTITY, OTHER_BACKEND, OTHER_CONSENSUS),
          row(OPEN, USED, HAS_LOG),
          row(OPEN, USED, HAS_LOG, FORCED),
          row(OPEN, USED, HAS_LOG, JOINS, MAY_ASK_PEERS),
          row(OPEN, USED, HAS_LOG, SOLE_FOUNDER),
          row(OPEN, USED, HAS_LOG, VOLATILE_BACKEND),
          row(OPEN, USED, HAS_LOG, VOLATILE_BACKEND, SOLE_FOUNDER, HAS_MET_OTHERS),
          row(FORGET, USED, HAS_LOG, VOLATILE_BACKEND, SOLE_FOUNDER),
          row(REFUSE_OTHER_BACKEND, USED, HAS_LOG, VOLATILE_BACKEND, SOLE_FOUNDER, OTHER_BACKEND),
          row(REFUSE_OTHER_BACKEND, USED, OTHER_BACKEND, MAY_ASK_PEERS),
          row(REFUSE_OTHER_CONSENSUS, USED, OTHER_CONSENSUS, FORCED),
          row(REFUSE_MISSING_LOG, USED),
          row(REFUSE_MISSING_LOG, USED, FORCED),
          row(REJOIN, USED, LOG_LOST),
          row(REJOIN, EMPTY, LOG_LOST),
          row(OPEN_STORE, EMPTY_SHARED),
          row(OPEN_STORE, EMPTY_SHARED, STORE_EXISTS),
          row(OPEN_STORE, EMPTY, SHARED_LOG, JOINS),
          row(JOIN_STORE, EMPTY_SHARED, JOINS, STORE_EXISTS),
          row(JOIN_STORE, EMPTY_SHARED, FORCED, STORE_EXISTS),
          row(REFUSE_MISSING_STORE, EMPTY_SHARED, JOINS),
          row(REFUSE_EMPTY_SURVIVOR, EMPTY_SHARED, FORCED),
          row(OPEN, USED_SHARED),
          row(OPEN, USED_SHARED, STORE_EXISTS),
          row(OPEN, USED_SHARED, FORCED, STORE_EXISTS, STORE_IS_OWN),
          row(OPEN, USED, SHARED_LOG, FORCED),
          row(RENEW_ID, USED_SHARED, REMOVED),
          row(RENEW_ID, USED_SHARED, REMOVED, FORCED, STORE_EXISTS, STORE_IS_OWN),
          row(SEED, USED_SHARED, FORCED),
          row(SEED, USED_SHARED, FORCED, REMOVED),
          row(SEED, USED_SHARED, FORCED, OTHER_CONSENSUS),
          row(REFUSE_OTHER_CONSENSUS, USED_SHARED, OTHER_CONSENSUS),
          row(REFUSE_OTHER_BACKEND, USED_SHARED, FORCED, OTHER_BACKEND),
          row(REFUSE_OVERWRITE, USED_SHARED, FORCED, STORE_EXISTS));

  private static Row row(StartAction action, Set<Fact> directory, Fact... more) {
    Set<Fact> facts = new TreeSet<>(directory);
    facts.addAll(List.of(more));
    return new Row(action, facts);
  }

  @ParameterizedTest
  @FieldSource("TABLE")
  void factsDecideTheAction(Row row) throws IOException {
    assertThat(StartAction.decide(row.facts()::contains)).isEqualTo(row.action());
  }

  @ParameterizedTest
  @CsvSource({
    "false, true, true, USE",
    "false, true, false, USE",
    "true, false, true, USE_DAMAGED",
    "true, false, false, USE_DAMAGED",
    "true, true, true, FETCH",
    "true, true, false, REFILL"
  })
  void onlyADamagedEngineIsReplaced(
      boolean isDamaged, boolean mayRebuild, boolean needsMajority, StartAction.Engine action) {
    assertThat(StartAction.Engine.decide(isDamaged, mayRebuild, needsMajority)).isEqualTo(action);
  }

  @Test
  void tableHasEveryAction() {
    assertThat(TABLE).extracting(Row::action).contains(StartAction.values());
  }

  @Test
  void noCombinationOfFactsReplacesDataThatMayBeNeeded() throws IOException {
    for (int bits = 0; bits < 1 << Fact.values().length; bits++) {
      Set<Fact> facts = subset(bits);
      boolean isHarmless =
          switch (StartAction.decide(facts::contains)) {
            case FOUND, JOIN, ASK_PEERS, OPEN_STORE, JOIN_STORE -> !facts.contains(HAS_IDENTITY);
            case RETRY_FIRST_START -> !facts.contains(HAS_STARTED);
            case FORGET ->
                facts.contains(VOLATILE_BACKEND)
                    && !facts.contains(OTHER_BACKEND)
                    && !facts.contains(HAS_MET_OTHERS);
            case REJOIN -> facts.contains(LOG_LOST);
            case SEED -> facts.contains(FORCED) && !facts.contains(STORE_EXISTS);
            case RENEW_ID -> facts.contains(SHARED_LOG);
            default -> true;
          };
      assertThat(isHarmless).as(facts::toString).isTrue();
    }
  }

  @Test
  void ordinaryRestartWaitsForNeitherDatabaseNorDiscovery() throws IOException {
    List<Fact> asked = new ArrayList<>();

    var _ = StartAction.decide(fact -> asked.add(fact) && USED.contains(fact));
    var _ = StartAction.decide(fact -> asked.add(fact) && USED_SHARED.contains(fact));

    assertThat(asked).isNotEmpty().doesNotContain(STORE_EXISTS, STORE_IS_OWN, MAY_ASK_PEERS);
  }

  private static Set<Fact> subset(int bits) {
    Set<Fact> facts = EnumSet.noneOf(Fact.class);
    Fact[] all = Fact.values();
    for (int i = 0; i < all.length; i++) {
      if ((bits >> i & 1) == 1) {
        facts.add(all[i]);
      }
    }
    return facts;
  }
}
