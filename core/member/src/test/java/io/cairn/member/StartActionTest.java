// SPDX-License-Identifier: Apache-2.0
package io.cairn.member;

import static io.cairn.member.StartAction.ASK_PEERS;
import static io.cairn.member.StartAction.FORGET;
import static io.cairn.member.StartAction.FOUND;
import static io.cairn.member.StartAction.Fact.ACCEPTS_LOSS;
import static io.cairn.member.StartAction.Fact.ALONE;
import static io.cairn.member.StartAction.Fact.AWAITED;
import static io.cairn.member.StartAction.Fact.CALLED;
import static io.cairn.member.StartAction.Fact.FORCED;
import static io.cairn.member.StartAction.Fact.FORCE_USED_ELSEWHERE;
import static io.cairn.member.StartAction.Fact.FORCE_WAS_REFUSED;
import static io.cairn.member.StartAction.Fact.FORKED;
import static io.cairn.member.StartAction.Fact.FOUNDER_ELSEWHERE;
import static io.cairn.member.StartAction.Fact.HAS_IDENTITY;
import static io.cairn.member.StartAction.Fact.HAS_LOG;
import static io.cairn.member.StartAction.Fact.HAS_MET_OTHERS;
import static io.cairn.member.StartAction.Fact.HAS_STARTED;
import static io.cairn.member.StartAction.Fact.JOINS;
import static io.cairn.member.StartAction.Fact.KEPT_DATA;
import static io.cairn.member.StartAction.Fact.LOG_LOST;
import static io.cairn.member.StartAction.Fact.MAY_ASK_PEERS;
import static io.cairn.member.StartAction.Fact.OTHER_BACKEND;
import static io.cairn.member.StartAction.Fact.OTHER_CONSENSUS;
import static io.cairn.member.StartAction.Fact.OTHER_DIRECTORY;
import static io.cairn.member.StartAction.Fact.REMOVED;
import static io.cairn.member.StartAction.Fact.SEEDABLE;
import static io.cairn.member.StartAction.Fact.SHARED_LOG;
import static io.cairn.member.StartAction.Fact.SOLE_FOUNDER;
import static io.cairn.member.StartAction.Fact.STORE_EXISTS;
import static io.cairn.member.StartAction.Fact.STORE_IS_OWN;
import static io.cairn.member.StartAction.Fact.SUPERSEDED;
import static io.cairn.member.StartAction.Fact.SURVEYED;
import static io.cairn.member.StartAction.Fact.UNLISTED;
import static io.cairn.member.StartAction.Fact.VOLATILE_BACKEND;
import static io.cairn.member.StartAction.JOIN;
import static io.cairn.member.StartAction.JOIN_FOUNDERS;
import static io.cairn.member.StartAction.JOIN_STORE;
import static io.cairn.member.StartAction.OPEN;
import static io.cairn.member.StartAction.OPEN_STORE;
import static io.cairn.member.StartAction.REFUSE_EMPTY_SURVIVOR;
import static io.cairn.member.StartAction.REFUSE_FORCE_AGAIN;
import static io.cairn.member.StartAction.REFUSE_FORCE_ELSEWHERE;
import static io.cairn.member.StartAction.REFUSE_FORKED;
import static io.cairn.member.StartAction.REFUSE_MISSING_LOG;
import static io.cairn.member.StartAction.REFUSE_MISSING_STORE;
import static io.cairn.member.StartAction.REFUSE_OTHER_BACKEND;
import static io.cairn.member.StartAction.REFUSE_OTHER_CONSENSUS;
import static io.cairn.member.StartAction.REFUSE_OTHER_DIRECTORY;
import static io.cairn.member.StartAction.REFUSE_OUSTED_SURVIVOR;
import static io.cairn.member.StartAction.REFUSE_OVERWRITE;
import static io.cairn.member.StartAction.REFUSE_SECOND_STORE;
import static io.cairn.member.StartAction.REFUSE_SEPARATE_STORE;
import static io.cairn.member.StartAction.REFUSE_SUPERSEDED;
import static io.cairn.member.StartAction.REFUSE_UNFINISHED_REJOIN;
import static io.cairn.member.StartAction.REFUSE_UNLISTED_SURVIVOR;
import static io.cairn.member.StartAction.REJOIN;
import static io.cairn.member.StartAction.RENEW_ID;
import static io.cairn.member.StartAction.RETRY_FIRST_START;
import static io.cairn.member.StartAction.SEED;
import static io.cairn.member.StartAction.SURVEY;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.member.StartAction.Fact;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.FieldSource;

final class StartActionTest {
  private static final Set<Fact> EMPTY = Set.of(SURVEYED);
  private static final Set<Fact> USED = Set.of(HAS_IDENTITY, HAS_STARTED);
  private static final Set<Fact> EMPTY_SHARED = Set.of(SHARED_LOG, SEEDABLE);
  private static final Set<Fact> USED_SHARED =
      Set.of(SHARED_LOG, SEEDABLE, HAS_IDENTITY, HAS_STARTED);

  record Row(StartAction action, Set<Fact> facts) {}

  static final List<Row> TABLE =
      List.of(
          row(SURVEY, Set.of()),
          row(FOUND, EMPTY),
          row(JOIN_FOUNDERS, EMPTY, AWAITED),
          row(JOIN_FOUNDERS, EMPTY, AWAITED, JOINS, MAY_ASK_PEERS),
          row(REFUSE_OTHER_DIRECTORY, Set.of(), OTHER_DIRECTORY),
          row(REFUSE_OTHER_DIRECTORY, EMPTY_SHARED, OTHER_DIRECTORY),
          row(OPEN, USED, HAS_LOG, OTHER_DIRECTORY),
          row(REFUSE_SECOND_STORE, USED, HAS_LOG, CALLED),
          row(REFUSE_SECOND_STORE, USED, HAS_LOG, CALLED, VOLATILE_BACKEND, SOLE_FOUNDER),
          row(OPEN, USED, HAS_LOG, CALLED, FORCED),
          row(REFUSE_SEPARATE_STORE, USED, HAS_LOG, ALONE, FOUNDER_ELSEWHERE),
          row(OPEN, USED, HAS_LOG, ALONE),
          row(OPEN, USED, HAS_LOG, FOUNDER_ELSEWHERE),
          row(REFUSE_SUPERSEDED, USED, HAS_LOG, SUPERSEDED),
          row(REFUSE_FORKED, USED, HAS_LOG, FORKED, ACCEPTS_LOSS),
          row(REJOIN, USED, HAS_LOG, SUPERSEDED, LOG_LOST),
          row(REFUSE_OUSTED_SURVIVOR, USED, HAS_LOG, FORCED, SUPERSEDED),
          row(REFUSE_OUSTED_SURVIVOR, USED, HAS_LOG, FORCED, FORKED),
          row(OPEN, USED, HAS_LOG, FORCED, SUPERSEDED, ACCEPTS_LOSS),
          row(REFUSE_FORCE_AGAIN, USED, HAS_LOG, FORCE_WAS_REFUSED),
          row(REFUSE_FORCE_ELSEWHERE, USED, HAS_LOG, FORCE_USED_ELSEWHERE),
          row(REFUSE_UNLISTED_SURVIVOR, USED, HAS_LOG, FORCED, UNLISTED, ACCEPTS_LOSS),
          row(REFUSE_UNFINISHED_REJOIN, USED, HAS_LOG, FORCED, UNLISTED, KEPT_DATA),
          row(REFUSE_UNFINISHED_REJOIN, EMPTY, FORCED, KEPT_DATA),
          row(OPEN, USED, HAS_LOG, FORCED, KEPT_DATA),
          row(REFUSE_EMPTY_SURVIVOR, EMPTY, FORCED),
          row(JOIN, EMPTY, JOINS),
          row(JOIN, EMPTY, Fact.ADDED),
          row(
              StartAction.REFUSE_SEPARATE_SURVIVOR,
              USED,
              HAS_LOG,
              FORCED,
              Fact.UNPUBLISHED,
              FOUNDER_ELSEWHERE),
          row(OPEN, USED, HAS_LOG, FORCED, Fact.UNPUBLISHED),
          row(ASK_PEERS, Set.of(), MAY_ASK_PEERS),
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
    requireOfAllCombinations((action, known) ->
        switch (action) {
          case FOUND, JOIN, JOIN_FOUNDERS, ASK_PEERS, OPEN_STORE, JOIN_STORE ->
              known.lacks(HAS_IDENTITY);
          case RETRY_FIRST_START -> known.lacks(HAS_STARTED);
          case FORGET -> known.has(VOLATILE_BACKEND) && known.lacks(OTHER_BACKEND, HAS_MET_OTHERS);
          case REJOIN -> known.has(LOG_LOST);
          case SEED -> known.has(FORCED) && known.lacks(STORE_EXISTS);
          case RENEW_ID -> known.has(SHARED_LOG);
          default -> true;
        });
  }

  @Test
  void noStoreBeginsOrServesWhileAFactSuggestsThatAnotherExists() throws IOException {
    requireOfAllCombinations((action, known) ->
        switch (action) {
          case FOUND -> known.has(SURVEYED) && known.lacks(OTHER_DIRECTORY, AWAITED, Fact.ADDED);
          // The joiner of a founder looks for a cluster that awaits it.
          case ASK_PEERS ->
              known.lacks(OTHER_DIRECTORY) && (known.lacks(JOINS) || known.lacks(AWAITED));
          case OPEN_STORE -> known.lacks(OTHER_DIRECTORY);
          case FORGET -> known.lacks(CALLED);
          case OPEN ->
              (known.has(FORCED)
                      && (known.lacks(Fact.UNPUBLISHED) || known.lacks(FOUNDER_ELSEWHERE)))
                  || (known.lacks(SUPERSEDED, FORKED, CALLED)
                      && (known.lacks(ALONE) || known.lacks(FOUNDER_ELSEWHERE)));
          default -> true;
        });
  }

  @Test
  void forceActsOnceAndLosesNoKnownWritesUnasked() throws IOException {
    requireOfAllCombinations((action, known) ->
        switch (action) {
          case REFUSE_FORCE_AGAIN, REFUSE_FORCE_ELSEWHERE -> true;
          case OPEN ->
              known.lacks(FORCE_WAS_REFUSED, FORCE_USED_ELSEWHERE)
                  && (known.lacks(FORCED) || known.lacks(UNLISTED))
                  && (known.lacks(SUPERSEDED, FORKED) || known.has(ACCEPTS_LOSS));
          default -> known.lacks(FORCE_WAS_REFUSED, FORCE_USED_ELSEWHERE);
        });
  }

  @Test
  void ordinaryRestartWaitsForNeitherDatabaseNorDiscovery() throws IOException {
    List<Fact> asked = new ArrayList<>();

    var _ = StartAction.decide(fact -> asked.add(fact) && USED.contains(fact));
    var _ = StartAction.decide(fact -> asked.add(fact) && USED_SHARED.contains(fact));

    assertThat(asked).isNotEmpty().doesNotContain(STORE_EXISTS, STORE_IS_OWN, MAY_ASK_PEERS);
  }

  /** The facts that a decision has asked for. It is the same for any values of the others. */
  private record Known(Map<Fact, Boolean> values) {
    boolean has(Fact fact) {
      return values.getOrDefault(fact, false);
    }

    boolean lacks(Fact... facts) {
      return Stream.of(facts).noneMatch(fact -> values.getOrDefault(fact, true));
    }
  }

  /** Follows each path through the decision, by giving each fact that it asks for both values. */
  private static void requireOfAllCombinations(BiPredicate<StartAction, Known> rule)
      throws IOException {
    Set<StartAction> reached = EnumSet.noneOf(StartAction.class);
    Deque<Map<Fact, Boolean>> paths = new ArrayDeque<>(List.of(new TreeMap<Fact, Boolean>()));
    while (!paths.isEmpty()) {
      Map<Fact, Boolean> path = paths.pop();
      StartAction action =
          StartAction.decide(fact -> {
            if (!path.containsKey(fact)) {
              path.put(fact, true);
              paths.push(new TreeMap<>(path));
              path.put(fact, false);
            }
            return new Known(path).has(fact);
          });
      reached.add(action);
      assertThat(rule.test(action, new Known(path))).as("%s after %s", action, path).isTrue();
    }
    assertThat(reached).contains(StartAction.values());
  }
}
