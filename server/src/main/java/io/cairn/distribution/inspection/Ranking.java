// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution.inspection;

import io.cairn.cli.inspection.Load.Cost;
import io.cairn.cli.inspection.Load.Order;
import io.cairn.cli.inspection.Load.Row;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/** The heaviest rows of some period, on one member or on several. */
record Ranking(Cost total, List<Row> clients, List<Row> prefixes, List<Row> keys) {
  /** Adds up rankings, and keeps the first {@code limit} rows by each of the {@code orders}. */
  static Ranking merge(List<Ranking> parts, int limit, Order... orders) {
    Function<Row, Object> byClient =
        row ->
            List.of(row.kind(), row.user(), row.address().substring(0, hostLength(row.address())));
    Function<Row, Object> byKey = row -> List.of(row.kind(), row.key());
    return new Ranking(
        parts.stream().map(Ranking::total).reduce(Cost.NONE, Cost::plus),
        heaviest(parts.stream().map(Ranking::clients), byClient, limit, orders),
        heaviest(parts.stream().map(Ranking::prefixes), byKey, limit, orders),
        heaviest(parts.stream().map(Ranking::keys), byKey, limit, orders));
  }

  /** A client is known by its host, because a script has a new port for each request. */
  static int hostLength(String address) {
    return Math.max(0, address.lastIndexOf(':'));
  }

  private static List<Row> heaviest(
      Stream<List<Row>> parts, Function<Row, Object> subject, int limit, Order[] orders) {
    Map<Object, Row> sums = new LinkedHashMap<>();
    // The heaviest part of a row supplies its example.
    parts
        .flatMap(List::stream)
        .sorted(descending(orders[0]))
        .forEachOrdered(row ->
            sums.merge(
                subject.apply(row),
                row,
                (sum, more) ->
                    new Row(
                        sum.kind(),
                        sum.user(),
                        sum.address(),
                        sum.key(),
                        sum.cost().plus(more.cost()))));
    return Stream.of(orders)
        .flatMap(order -> sums.values().stream().sorted(descending(order)).limit(limit))
        .distinct()
        .toList();
  }

  private static Comparator<Row> descending(Order order) {
    return Comparator.comparingLong(row -> -order.of(row.cost()));
  }
}
