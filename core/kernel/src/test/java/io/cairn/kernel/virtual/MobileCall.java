// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.virtual;

import io.cairn.spi.store.Caller;

/** An endless call whose client tries other members, as etcd's Go client does. */
public final class MobileCall implements Caller.Endless {
  @Override
  public boolean triesOtherMembers() {
    return true;
  }
}
