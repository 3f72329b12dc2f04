// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.inspection;

import io.cairn.operations.inspection.Load.Cost;
import io.cairn.operations.inspection.Load.Order;
import io.cairn.operations.inspection.Load.Row;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The heaviest rows of some period, on one member or on several. */
record Ranking(
    Cost total, List<Row> clients, List<Row> connections, List<Row> prefixes, List<Row> keys) {
  /** Adds up rankings, and keeps the first {@code limit} rows by each of the {@code orders}. */
  static Ranking merge(List<Ranking> parts, int limit, Order... orders) {

    return new Ranking(
        parts.stream().map(Ranking::total).reduce(Cost.NONE, Cost::plus),
        heaviest(parts.stream().map(Ranking::clients), limit, orders),
        heaviest(parts.stream().map(Ranking::connections), limit, orders),
        heaviest(parts.stream().map(Ranking::prefixes), limit, orders),
        heaviest(parts.stream().map(Ranking::keys), limit, orders));
  }

  private static List<Row> heaviest(Stream<List<Row>> parts, int limit, Order[] orders) {
    Map<Object, Row> sums = new LinkedHashMap<>();

    parts
        .flatMap(List::stream)
        .forEach(row ->
            sums.merge(
                List.of(row.kind(), row.user(), row.address(), row.key()),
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
