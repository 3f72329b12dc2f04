// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.explore;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Picks among candidates so that each kind is tried equally often, however rare it is. */
final class Sampler {
  private final Multiset<String> tried = HashMultiset.create();
  private final SplittableRandom random;

  Sampler(long seed) {
    random = new SplittableRandom(seed);
  }

  <T> List<T> pick(List<T> candidates, int count, Function<T, String> kindOf) {
    List<T> shuffled = new ArrayList<>(candidates);
    Collections.shuffle(shuffled, random);
    Map<String, List<T>> kinds =
        shuffled.stream()
            .collect(
                Collectors.groupingBy(
                    kindOf, LinkedHashMap::new, Collectors.toCollection(ArrayList::new)));
    List<T> picked = new ArrayList<>();
    while (picked.size() < count && !kinds.isEmpty()) {
      var rarest =
          Collections.min(
              kinds.entrySet(), Comparator.comparingInt(kind -> tried.count(kind.getKey())));
      tried.add(rarest.getKey());
      picked.add(rarest.getValue().removeLast());
      if (rarest.getValue().isEmpty()) {
        kinds.remove(rarest.getKey());
      }
    }
    return picked;
  }
}
