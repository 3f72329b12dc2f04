// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.disk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * Writes a crash image into a directory. A crash image is one possible state of the disk after a
 * power cut at a given moment.
 */
final class CrashImage {
  /** What happens to the unsynced changes of one file. */
  private enum Fate {
    LOST,
    KEPT,
    /**
     * The changes are kept up to some point, and all later changes are lost. The last surviving
     * change may be torn.
     */
    KEPT_IN_ORDER,
    /** Each change is independently kept, lost or torn. */
    AT_RANDOM
  }

  private final SplittableRandom random;
  private final long moment;
  private final Cut.Loss loss;
  private final boolean endsAtGap;

  /**
   * Creates the image for a power cut. A lost append can leave a gap in a file. If {@code
   * endsAtGap} is set, the file is truncated at the first such gap.
   */
  CrashImage(SplittableRandom random, Cut cut, boolean endsAtGap) {
    this.endsAtGap = endsAtGap;
    this.random = random;
    this.moment = cut.moment();
    this.loss = cut.loss();
  }

  /** Writes the image into {@code directory}, which is empty. */
  void write(List<Change.Naming> namings, Path directory) throws IOException {
    Map<String, Inode> names = names(namings);
    // All hard links to a file must show the same content.
    Map<Inode, byte[]> contents = new LinkedHashMap<>();
    for (Map.Entry<String, Inode> entry : names.entrySet()) {
      Inode file = entry.getValue();
      if (!Files.exists(Objects.requireNonNull(directory.resolve(entry.getKey()).getParent()))) {
        continue;
      }
      if (file.isDirectory) {
        Files.createDirectories(directory.resolve(entry.getKey()));
        continue;
      }
      byte[] content = contents.get(file);
      if (content == null) {
        content = content(file.changes);
        contents.put(file, content);
      }
      Files.write(directory.resolve(entry.getKey()), content);
    }
  }

  /**
   * Returns the file names that survive the crash. Directory changes reach the disk in order. So
   * all synced changes survive, and so do the first n unsynced changes, for a random n.
   */
  private Map<String, Inode> names(List<Change.Naming> namings) {
    List<Change.Naming> begun = namings.stream().filter(naming -> naming.begun <= moment).toList();
    int durable = 0;
    for (int i = 0; i < begun.size(); i++) {
      if (begun.get(i).durable <= moment) {
        durable = i + 1;
      }
    }
    int kept =
        switch (loss) {
          case NOTHING, CONTENT -> begun.size();
          case EVERYTHING -> durable;
          case SOMETHING -> random.nextInt(durable, begun.size() + 1);
        };
    Map<String, Inode> names = new TreeMap<>();
    for (Change.Naming naming : begun.subList(0, kept)) {
      if (loss == Cut.Loss.EVERYTHING && naming.durable > moment) {
        continue; // The sync of another directory promises nothing about this one.
      }
      if (naming.removed != null) {
        names.remove(naming.removed);
      }
      if (naming.name != null) {
        names.put(naming.name, naming.file);
      }
    }
    return names;
  }

  private byte[] content(List<Change> changes) {
    Fate fate =
        switch (loss) {
          case NOTHING -> Fate.KEPT;
          case CONTENT, EVERYTHING -> Fate.LOST;
          case SOMETHING -> random.nextBoolean() ? Fate.KEPT_IN_ORDER : Fate.AT_RANDOM;
        };
    List<Change> pending =
        changes.stream()
            .filter(change -> change.begun <= moment && change.durable > moment)
            .toList();
    int inOrder = random.nextInt(pending.size() + 1);
    FileContents contents = new FileContents();
    int seen = 0;
    for (Change change : changes) {
      if (change.begun > moment) {
        break;
      }
      if (change.durable <= moment) {
        contents.takeDurable(change);
        continue;
      }
      switch (fate) {
        case LOST -> {}
        case KEPT -> contents.take(change);
        case KEPT_IN_ORDER -> {
          if (seen < inOrder) {
            contents.take(change);
          } else if (seen == inOrder) {
            contents.takeTorn(change, random);
          }
        }
        case AT_RANDOM -> {
          switch (random.nextInt(3)) {
            case 0 -> contents.take(change);
            case 1 -> contents.takeTorn(change, random);
            default -> {
              // The change is lost.
            }
          }
        }
      }
      seen++;
    }
    return endsAtGap ? contents.bytesBeforeGap() : contents.bytes();
  }
}
