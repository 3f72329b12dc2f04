// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.fakes;

import io.cairn.spi.consensus.StateMachine;
import io.cairn.spi.store.Bytes;

/** A state machine without revisions, whose durability the test controls. */
public interface PlainMachine extends StateMachine {

  @Override
  default void committed(long index, Bytes payload) {}

  @Override
  default void makeDurable() {}

  @Override
  default void beginMakingDurable() {
    makeDurable();
  }

  @Override
  default long revision() {
    return 0;
  }

  @Override
  default boolean appliesBeforeLogged() {
    return false;
  }

  @Override
  default void logged(long index) {}
}
