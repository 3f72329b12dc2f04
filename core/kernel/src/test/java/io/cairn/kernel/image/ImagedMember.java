// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.image;

import io.cairn.internal.Scale;
import io.cairn.kernel.directory.EngineDirectories;
import io.cairn.kernel.directory.ImageLocation;
import io.cairn.kernel.directory.MemberDirectory;
import io.cairn.kernel.directory.MemberIdentity;
import io.cairn.kernel.snapshot.TestMember;
import io.cairn.kernel.virtual.CrashingEngine;
import io.cairn.kernel.virtual.InlineConsensus;
import io.cairn.virtualtime.VirtualDisk;
import io.cairn.virtualtime.VirtualTime;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/**
 * A single, restartable member that maintains an index image. Use it at the scale {@link #SMALL}.
 */
final class ImagedMember implements AutoCloseable {
  /**
   * At this scale, a store of any size gets an image. A frame holds one page, and a pause lasts one
   * second.
   */
  static final Scale SMALL = new Scale(4, 1 << 12, 10);

  static final String LOADED = "loaded the image of the key index";
  static final String SAVED = "saved an image of the key index";

  static final MemberIdentity IDENTITY = new MemberIdentity("memory", 1, 2, 3, 1);

  final ImageDisk disk = new ImageDisk(new VirtualDisk());
  final Map<String, CrashingEngine> engines = new TreeMap<>();
  EngineDirectories home;
  TestMember run;

  ImagedMember() throws IOException {
    var _ = new MemberDirectory(disk, "data").create("memory", 1, 2, 3);
    start(List.of(), true);
  }

  CrashingEngine engine() {
    return engines.computeIfAbsent(home.current(), _ -> new CrashingEngine());
  }

  boolean hasImage() {
    return disk.files.exists(ImageLocation.PATH);
  }

  /** Adds keys that fill several leaves. */
  void fill(String prefix) {
    for (int i = 0; i < 40; i++) {
      run.put(prefix + i + "x".repeat(300), "v", 0);
    }
  }

  /** Waits for the end of a pause, and for the image that is due then. */
  void awaitImage() {
    run.time.passMillis(2_000);
  }

  /**
   * Cuts the power and starts again.
   *
   * @param keepsImage false for a run that ignores the image
   */
  void crash(Random random, boolean keepsImage) throws IOException {
    run.kill();
    disk.files.powerFailed(random);
    restart(crashed(random), keepsImage);
  }

  /** Stops the member gracefully and restarts it. */
  void restart() throws IOException {
    run.close();
    restart(engine().crash(engine().commits()), true);
  }

  private void restart(CrashingEngine left, boolean keepsImage) throws IOException {
    engines.put(home.current(), left);
    start(run.leading().log(), keepsImage);
  }

  /** A copy of the engine after a power failure. */
  CrashingEngine crashed(Random random) {
    return engine().crash(random.nextInt(engine().durableCommits(), engine().commits() + 1));
  }

  private void start(List<InlineConsensus.Entry> log, boolean keepsImage) throws IOException {
    home =
        new EngineDirectories(
            disk, name -> engines.computeIfAbsent(name, _ -> new CrashingEngine()), () -> 0);
    if (keepsImage) {
      home.keepIndexImage(IDENTITY);
    }
    run = TestMember.leader(new VirtualTime(), TestMember.LEADER, log, home.open(), home);
  }

  @Override
  public void close() {
    disk.beforeSync = () -> {};
    run.close();
  }
}
