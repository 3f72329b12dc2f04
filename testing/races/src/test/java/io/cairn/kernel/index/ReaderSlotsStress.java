// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.index;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;

import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.I_Result;
import org.openjdk.jcstress.infra.results.ZZ_Result;

/** The protocol between readers of the key index and its writer. Unlisted outcomes are failures. */
public final class ReaderSlotsStress {
  /** Stays empty: these tests retire no page. */
  private static final PageSlab SLAB = new PageSlab();

  private ReaderSlotsStress() {}

  /** Each side writes and then reads, so a store that is delayed lets both proceed. */
  @JCStressTest
  @State
  @Outcome(
      id = {"true, false", "false, true", "false, false"},
      expect = ACCEPTABLE)
  public static class ReaderOrWriterYields {
    private final Reclamation reclamation = new Reclamation(SLAB);

    @Actor
    public void reads(ZZ_Result result) {
      var _ = reclamation.readers().first().claim(1);
      result.r1 = reclamation.mayRead(1);
    }

    @Actor
    public void frees(ZZ_Result result) {
      reclamation.retireAll();
      result.r2 = reclamation.readers().oldest(2) == 2;
    }
  }

  /** Two readers append a block at once, and compete for its first slot. */
  @JCStressTest
  @State
  @Outcome(id = "2", expect = ACCEPTABLE)
  public static class NoClaimIsLost {
    private final ReaderSlots slots = new ReaderSlots();

    @Actor
    public void first() {
      var _ = slots.first().nextOrNew().claim(1);
    }

    @Actor
    public void second() {
      var _ = slots.first().nextOrNew().claim(2);
    }

    @Arbiter
    public void open(I_Result result) {
      result.r1 = slots.open();
    }
  }
}
