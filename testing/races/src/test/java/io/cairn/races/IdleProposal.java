// SPDX-License-Identifier: Apache-2.0
package io.cairn.races;

import io.cairn.spi.consensus.DropReason;
import io.cairn.spi.consensus.Proposal;
import io.cairn.spi.store.Bytes;

/** A proposal of one byte that stays in an inbox. */
public final class IdleProposal implements Proposal {
  @Override
  public Bytes payload() {
    return Bytes.utf8("p");
  }

  @Override
  public void dropped(DropReason reason) {
    throw new AssertionError("an inbox dropped a proposal: " + reason);
  }
}
