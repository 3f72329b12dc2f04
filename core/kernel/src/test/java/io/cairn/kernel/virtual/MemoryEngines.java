// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.virtual;

import io.cairn.kernel.directory.EngineHome;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The engines of a member without a disk. */
public final class MemoryEngines implements EngineHome {
  /** The operations so far, in order. */
  public final List<String> happened = new ArrayList<>();

  /** The simulated free disk space. */
  public long free = Long.MAX_VALUE;

  private boolean damaged;
  private @Nullable CrashingEngine next;
  private @Nullable CrashingEngine installed;

  /** The engine of the snapshot that was installed last. */
  public CrashingEngine installed() {
    if (installed == null) {
      throw new IllegalStateException("no state has been installed");
    }
    return installed;
  }

  /**
   * Makes the engine that receives a snapshot fail at its next commit. Its content is intact when
   * it is reopened.
   */
  public void failNext() {
    if (next != null) {
      next.fail();
    }
  }

  /** Makes the engine that receives a snapshot unreadable until it is discarded. */
  public void damageNext() {
    damaged = true;
  }

  @Override
  public boolean hasNext() {
    return next != null;
  }

  @Override
  public long freeBytes() {
    return free;
  }

  @Override
  public StorageEngine openNext() {
    if (damaged) {
      throw new StorageException.Damaged("the test has damaged it");
    }
    if (next == null) {
      next = new CrashingEngine();
    } else if (next.hasFailed()) {
      next = next.crash(next.commits());
    }
    happened.add("opened");
    return next;
  }

  @Override
  public void discardNext() {
    next = null;
    damaged = false;
    happened.add("discarded");
  }

  @Override
  public void completeNext(long appliedIndex) {
    happened.add("complete at " + appliedIndex);
  }

  @Override
  public Runnable switchToNext() {
    happened.add("switched");
    installed = next;
    next = null;
    return () -> happened.add("removed");
  }
}
