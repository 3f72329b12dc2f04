// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli;

import io.cairn.kernel.cluster.MemberIds;
import io.cairn.kernel.directory.MemberDirectory;
import io.cairn.kernel.directory.MemberIdentity;
import io.cairn.operations.ClusterFounding;
import io.cairn.operations.ToolException;
import io.cairn.spi.consensus.AppliedPoint;
import io.cairn.spi.environment.Disk;
import io.cairn.spi.environment.DiskFile;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.store.Member;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Founds clusters whose members have one URL each. Each member's log records its starting point.
 */
final class TestFounding implements ClusterFounding {
  static final String LOG = MemberDirectory.WAL + "/log";

  private final boolean failing;

  TestFounding() {
    this(false);
  }

  /** If {@code failing} is true, the last step, creating the log, fails. */
  TestFounding(boolean failing) {
    this.failing = failing;
  }

  @Override
  public Founders decide(Origin origin) throws ToolException {
    List<Member> members = new ArrayList<>();
    long self = 0;
    for (String part : origin.cluster().split(",", -1)) {
      String name = part.substring(0, part.indexOf('='));
      List<String> urls = List.of(part.substring(part.indexOf('=') + 1));
      long id = MemberIds.ofInitialMember(urls, origin.token());
      members.add(new Member(id, name, urls, List.of(), false));
      self = name.equals(origin.name()) ? id : self;
    }
    if (self == 0) {
      throw new ToolException("no member '" + origin.name() + "'");
    }
    return new Founders(self, members);
  }

  @Override
  public void placeLog(Path dataDir, Disk disk, Path folder) throws ToolException {
    try {
      var _ =
          Files.createSymbolicLink(
              dataDir.resolve(MemberDirectory.WAL), Files.createDirectories(folder));
    } catch (IOException e) {
      throw new ToolException("the log cannot be placed", e);
    }
  }

  @Override
  public void beginLog(Disk disk, MemberIdentity self, AppliedPoint point, EventLog log)
      throws ToolException {
    if (failing) {
      throw new ToolException("the log cannot be made");
    }
    try {
      disk.createDirectories(MemberDirectory.WAL);
      try (DiskFile file = disk.create(LOG)) {
        file.write(0, ByteBuffer.wrap(point.toString().getBytes(StandardCharsets.UTF_8)));
      }
    } catch (IOException e) {
      throw new ToolException("the log cannot be made", e);
    }
  }
}
