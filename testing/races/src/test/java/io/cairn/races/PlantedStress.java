// SPDX-License-Identifier: Apache-2.0
package io.cairn.races;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;

import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicReference;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.Z_Result;

/**
 * A cache that publishes a record before it has copied it. The window is wide enough for a
 * preemption, so jcstress finds the race on a busy machine too.
 */
@JCStressTest
@State
@Outcome(id = "true", expect = ACCEPTABLE)
public class PlantedStress {
  private static final int LENGTH = 1024;
  private static final AtomicReference<AtomicIntegerArray> NEWEST =
      new AtomicReference<>(new AtomicIntegerArray(LENGTH));

  @Actor
  public void insert() {
    AtomicIntegerArray record = new AtomicIntegerArray(LENGTH);
    NEWEST.set(record);
    for (int i = 0; i < LENGTH; i++) {
      record.set(i, 1);
    }
  }

  @Actor
  public void find(Z_Result result) {
    AtomicIntegerArray record = NEWEST.get();
    result.r1 = record.get(0) == record.get(LENGTH - 1);
  }
}
