// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.directory;

import io.cairn.spi.environment.Disk;
import java.io.IOException;
import java.util.Optional;

/** What a run tells later runs. Each mark is a file in {@code member}, as older releases expect. */
public record Marks(Disk disk) {
  public enum Mark {
    /** Where {@code --force-new-cluster} was used up, and why it was refused, if it was. */
    FORCED,
    /** Another member has taken over. It has this member's id and the kind of its departure. */
    OUSTED,
    /** This member has founded a store alone, and has not served it for a minute yet. */
    FOUNDED,
    /** The member of another store with the same id that has called in that minute. */
    CALLED,
    /** The name of the consensus engine, if its log is shared. */
    SHARED_LOG,
    /** The member has left the cluster of a shared log. */
    REMOVED;

    private String path() {
      return MemberDirectory.MEMBER + "/" + name();
    }
  }

  public boolean has(Mark mark) throws IOException {
    return disk.exists(mark.path());
  }

  public Optional<String> find(Mark mark) throws IOException {
    return has(mark) ? Optional.of(SmallFile.read(disk, mark.path())) : Optional.empty();
  }

  public void write(Mark mark, String text) throws IOException {
    SmallFile.replace(disk, mark.path(), text);
  }

  public void clear(Mark... marks) throws IOException {
    for (Mark mark : marks) {
      if (has(mark)) {
        disk.remove(mark.path());
        disk.syncDirectory(MemberDirectory.MEMBER);
      }
    }
  }
}
